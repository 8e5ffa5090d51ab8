<!-- A VM for active/active. Install as /etc/relevo/g1.xml on a and b. The memory size is the maximum;
     cluster.crm reduces it with the balloon. The disk is a DRBD resource, promoted by the VM's agent. -->
<domain type='kvm'>
  <name>g1</name>
  <uuid>7d2f6c11-9a0b-4b7e-8c52-3a5d8c1a7b01</uuid>
  <memory unit='MiB'>2048</memory>
  <vcpu>2</vcpu>
  <os><type arch='x86_64' machine='q35'>hvm</type></os>
  <features><acpi/></features>
  <on_poweroff>destroy</on_poweroff>
  <on_reboot>restart</on_reboot>
  <on_crash>destroy</on_crash>
  <devices>
    <disk type='block' device='disk'>
      <driver name='qemu' type='raw' cache='none'/>
      <source dev='/dev/drbd1'/>
      <target dev='vda' bus='virtio'/>
    </disk>
    <interface type='bridge'>
      <source bridge='br0'/>
      <mac address='52:54:00:00:02:97'/>
      <model type='virtio'/>
    </interface>
    <memballoon model='virtio'/>
  </devices>
</domain>
