<?xml version="1.0"?>
<Error><Code>SlowDown</Code><Message><![CDATA[Wait]]> &amp; retry&#x21; /?X-Amz-Signature=0123456789abcdef</Message></Error>
