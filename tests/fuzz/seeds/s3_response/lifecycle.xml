<L><Rule><Status>Enabled</Status><Filter><And><Prefix>cs</Prefix></And></Filter>
<NoncurrentVersionExpiration><NoncurrentDays>30</NoncurrentDays></NoncurrentVersionExpiration></Rule></L>
