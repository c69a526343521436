@import io.spillway.admin.ConfigurationAnswer
@import io.spillway.dashboard.Visit
@param Visit visit
@param ConfigurationAnswer configuration
@template.layout(visit = visit, title = "Configuration", command = "spillway serve --config FILE --set KEY=VALUE", content = @`
@template.settings.menu(visit = visit, here = "configuration")
<section>
    <div class="title"><h2>Configuration folder</h2>@if(visit.hasRole("operator"))<a class="button" href="/settings/configuration/export">Export as ZIP</a>@else<p>The export needs the role operator.</p>@endif</div>
    <p>The accounts, buckets, targets, prices, policies and alerts of all namespaces, as files for git and <code>spillway config apply</code>. It holds no secrets, keys, identities, functions or node settings.</p>
  </section>
  <h2 class="history">Node settings</h2>
  <p>The appliance reads these when it starts. Changed settings are listed first.</p>
<table>
<thead><tr><th scope="col">Key</th><th scope="col">Value</th><th scope="col" class="wide">Set by</th><th scope="col" class="wide">What it does</th></tr></thead>
<tbody>
@for(var setting : configuration.settings().stream().filter(one -> !one.origin().isEmpty()).toList())
<tr><td><strong>${setting.key()}</strong></td><td class="key">${setting.value()}</td><td class="wide">${setting.origin()}@if(!setting.fallback().isEmpty())<br><small>default ${setting.fallback()}</small>@endif</td><td class="wide">${setting.meaning()}</td></tr>
@endfor
@for(var setting : configuration.settings().stream().filter(one -> one.origin().isEmpty()).toList())
<tr><td>${setting.key()}</td><td class="key">${setting.value().isEmpty() ? "–" : setting.value()}</td><td class="wide">default</td><td class="wide">${setting.meaning()}</td></tr>
@endfor
</tbody>
</table>
`)
