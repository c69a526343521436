@import java.util.List
@import io.spillway.cloud.api.provider.TargetProvider
@import io.spillway.dashboard.Visit
@param Visit visit
@param List<TargetProvider> providers
@param TargetProvider chosen
!{var type = chosen.type();}
@template.layout(visit = visit, title = "Add target", command = "spillway target add NAME --type " + type, content = @`
<p class="path"><a href="/targets">Targets</a> /</p>
<h1>Add target</h1>
<div id="setup" class="setup" aria-live="polite">
<nav class="tabs" aria-label="Target type"><ul>
@for(var provider : providers)
<li><a href="/targets/new?type=${provider.type()}" aria-current="${type.equals(provider.type()) ? "page" : null}">${provider.form().title()}</a></li>
@endfor
</ul></nav>
<section>
<form class="fields" method="post" hx-post="/targets/new" hx-target="next .answer">
<h2>Location</h2>
<label>Name <input name="name" required pattern="[a-z0-9\-]{1,63}" autocomplete="off" placeholder="cold"><small>Used in rules: a-z, 0-9 and hyphens.</small></label>
@template.targets.fields(fields = chosen.form().location())
@if(!chosen.form().credentialNames().isEmpty())
<div><h2>Credentials</h2><small>Stored encrypted and never shown again.</small></div>
@endif
@template.targets.credentials(type = type)
<label class="check"><input type="checkbox" name="encryption" checked> Encrypt data before it leaves the appliance</label>
@if(type.equals("directory"))<label class="check"><input type="checkbox" name="off-site"> This folder is off-site: it would survive the loss of this site</label>@endif
@if(chosen.options().contains("proxy"))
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
