@import io.spillway.dashboard.Visit
@param Visit visit
@param String type
!{var cloud = !type.equals("directory");}
@template.layout(visit = visit, title = "Add target", command = "spillway target add NAME --type " + type, content = @`
<p class="path"><a href="/targets">Targets</a> /</p>
<h1>Add target</h1>
<div id="setup" class="setup" aria-live="polite">
<nav class="tabs" aria-label="Target type"><ul>
<li><a href="/targets/new?type=s3" aria-current="${type.equals("s3") ? "page" : null}">Amazon S3 or compatible</a></li>
<li><a href="/targets/new?type=b2" aria-current="${type.equals("b2") ? "page" : null}">Backblaze B2</a></li>
<li><a href="/targets/new?type=directory" aria-current="${type.equals("directory") ? "page" : null}">Folder</a></li>
</ul></nav>
<section>
<form class="fields" method="post" hx-post="/targets/new" hx-target="next .answer" hx-disabled-elt="find button">
<h2>Location</h2>
<label>Name <input name="name" required pattern="[a-z0-9\-]{1,63}" autocomplete="off" placeholder="cold"><small>Used in rules: a-z, 0-9 and hyphens.</small></label>
@if(cloud)
<label>Bucket <input name="bucket" required autocomplete="off" placeholder="my-archive"><small>Must already exist.</small></label>
<label>Prefix <input name="prefix" autocomplete="off" placeholder="none"><small>One for each appliance.</small></label>
<label>Endpoint <input name="endpoint" type="url" autocomplete="off" placeholder="https://"><small>Leave empty for ${type.equals("s3") ? "AWS" : "Backblaze"}.</small></label>
@if(type.equals("s3"))
<label>Region <input name="region" autocomplete="off" placeholder="detected"></label>
<label>Storage class <select name="class"><option value="">Standard</option><option value="STANDARD_IA">Standard-IA</option><option value="GLACIER_IR">Glacier Instant Retrieval</option><option value="GLACIER">Glacier Flexible Retrieval</option><option value="DEEP_ARCHIVE">Glacier Deep Archive</option></select><small>Flexible Retrieval and Deep Archive take hours to read.</small></label>
@endif
<div><h2>Credentials</h2><small>Stored encrypted and never shown again.</small></div>
@else
<label class="full">Folder <input name="path" required pattern="/.*" autocomplete="off" placeholder="/mnt/archive"><small>An absolute path on the appliance, such as an NFS mount. Created if it does not exist.</small></label>
@endif
@template.target.credentials(type = type)
<label class="check"><input type="checkbox" name="encryption" checked="${cloud}"> Encrypt data before it leaves the appliance</label>
@if(cloud)
<details><summary>Proxy and private CA</summary><div class="fields">
<label class="full">HTTP proxy <input name="proxy" autocomplete="off" placeholder="environment, none, or http://host:port"></label>
<label class="full">CA certificates <textarea name="ca" rows="3" placeholder="PEM"></textarea></label>
</div></details>
@endif
<div>@template.part.deed(visit = visit, needs = "operator", label = "Add and probe", look = "main") <a class="button" href="/targets">Cancel</a></div>
</form>
<div class="answer"></div>
</section>
</div>
`)
