@import gg.jte.Content
@import io.spillway.admin.AdminClient
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.protect.ProtectionPages
@param Visit visit
@param String bucket
@param String tab
@param Content actions = null
!{var home = "/objects/" + AdminClient.encode(bucket);}
<p class="path"><a href="/objects">Buckets</a> /</p>
<div class="title bucket-title"><h1>${bucket}</h1>${actions}</div>
<nav class="tabs" aria-label="Bucket"><ul>
<li><a href="${home}" aria-current="${tab.equals("objects") ? "page" : null}">Objects</a></li>
<li><a href="${home}/settings" aria-current="${tab.equals("settings") ? "page" : null}">Settings</a></li>
  <li><a href="${home}/links" aria-current="${tab.equals("links") ? "page" : null}">Share links</a></li>
@if(!visit.isTenant())
<li><a href="${home}/access" aria-current="${tab.equals("access") ? "page" : null}">Permissions</a></li>
<li><a href="${home}/expired" aria-current="${tab.equals("expired") ? "page" : null}">Expired</a></li>
<li><a href="${ProtectionPages.link(visit, bucket)}" aria-current="${tab.equals("protection") ? "page" : null}">Protection</a></li>
@endif
</ul></nav>
