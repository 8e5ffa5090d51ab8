<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<!-- schema-sample: a valid CIB with each section, which the suite shortcuts damages in many ways. -->
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0">
<configuration>
<crm_config><cluster_property_set id="o"><nvpair id="o1" name="stonith-enabled" value="true"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="a"><utilization id="u"><nvpair id="u1" name="cpu" value="2"/></utilization></node></nodes>
<resources>
<clone id="c"><meta_attributes id="cm"><nvpair id="cm1" name="clone-max" value="2"/></meta_attributes>
<primitive id="p" class="ocf" provider="relevo" type="mirror">
<instance_attributes id="i" score="1"><rule id="ir" score="0"><expression id="ie" attribute="#uname" operation="eq" value="a"/></rule>
<nvpair id="i1" name="drbd_resource" value="r0"/></instance_attributes>
<meta_attributes id="m"><nvpair id="m1" name="target-role" value="Started"/></meta_attributes>
<operations><op id="op" name="monitor" interval="10s" on-fail="restart">
<instance_attributes id="oi"><nvpair id="oi1" name="depth" value="0"/></instance_attributes></op></operations>
</primitive></clone>
<group id="g"><primitive id="f" class="stonith" type="fence_ipmi"/></group>
</resources>
<constraints>
<rsc_location id="l" rsc="c" resource-discovery="never"><rule id="r" score="-INFINITY" role="Master" boolean-op="and">
<expression id="e" attribute="#uname" operation="ne" value="a"/><date_expression id="d" operation="lt" end="2030-01-01"/></rule></rsc_location>
<rsc_colocation id="w" rsc="g" with-rsc="c" score="INFINITY"/>
<rsc_order id="s" kind="Mandatory"><resource_set id="ss"><resource_ref id="c"/><resource_ref id="g"/></resource_set></rsc_order>
</constraints>
<rsc_defaults><meta_attributes id="rd"><nvpair id="rd1" name="resource-stickiness" value="200"/></meta_attributes></rsc_defaults>
<fencing-topology><fencing-level id="t" target="a" index="1" devices="f"/></fencing-topology>
<acls><acl_role id="ar"><acl_permission id="ap" kind="read" xpath="/cib"/></acl_role></acls>
<tags><tag id="tag"><obj_ref id="g"/></tag></tags>
<alerts><alert id="al" path="/bin/true"><recipient id="re" value="root"/></alert></alerts>
</configuration>
<status/>
</cib>
