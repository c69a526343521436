@param String type
<input type="hidden" name="type" value="${type}">
@if(type.equals("s3"))
<label>Access key ID <input name="aws_access_key_id" required pattern=".*\S.*" autocomplete="off" spellcheck="false"></label>
<label>Secret access key <input name="aws_secret_access_key" type="password" required autocomplete="new-password"></label>
@elseif(type.equals("b2"))
<label>Key ID <input name="applicationKeyId" required pattern=".*\S.*" autocomplete="off" spellcheck="false"></label>
<label>Application key <input name="applicationKey" type="password" required autocomplete="new-password"></label>
@endif
