<testsuite><testcase name="a"/><testcase name="b"><failure message="1 &lt; 2">at &amp; <![CDATA[line 3]]></failure></testcase><testcase name="c"><skipped/></testcase></testsuite>
