@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.WebhookPages.Webhooks
@import io.spillway.dashboard.Words
@param Visit visit
@param Webhooks webhooks
@template.layout(visit = visit, title = "Webhooks", command = "spillway webhook list", live = true, content = @`
@template.settings.menu(visit = visit, here = "webhooks")
<p>A webhook is an HTTP endpoint that receives bucket events. The owner of a bucket selects the events in its S3 notification configuration, and names the webhook by its ARN.</p>
@if(webhooks.rows().isEmpty())
<p>No webhooks yet.</p>
@endif
@for(var row : webhooks.rows())
!{var webhook = row.webhook();}
<section class="thing">
<h2>${webhook.name()}</h2>
@if(webhook.problem() != null)
<p class="alarm"><strong>Delivery is failing:</strong> ${webhook.problem()}.</p>
<p>Events are queued, the oldest for ${row.behind().isEmpty() ? "a moment" : row.behind()}, and are sent when it recovers.</p>
@elseif(!row.behind().isEmpty())
<p>It is ${row.behind()} behind.</p>
@else
<p>All events are delivered.</p>
@endif
<dl class="facts">
<div><dt>Address</dt><dd>${webhook.url()}${webhook.inside() ? ", which may be inside the network" : ""}</dd></div>
<div><dt>For buckets of</dt><dd>${webhook.account().equals("*") ? "all accounts" : webhook.account()}</dd></div>
<div><dt>ARN</dt><dd><code>${webhook.arn()}</code></dd></div>
<div><dt>Token</dt><dd>${webhook.token() ? "sent with each event" : "none"}</dd></div>
<div><dt>Delivered since startup</dt><dd>${Words.count(webhook.delivered(), "event")}</dd></div>
</dl>
@if(!row.missed().isEmpty())
<details>
<summary>Dropped: ${Words.count(row.missed().size(), "event")}${row.missed().size() < 100 ? "" : " or more"}</summary>
<table>
<thead><tr><th scope="col">At</th><th scope="col">Bucket</th><th scope="col">Event</th><th scope="col">Why</th></tr></thead>
<tbody>
@for(var event : row.missed())
<tr><td>@template.part.time(at = event.time())</td><td>${event.bucket()}</td><td class="key">${event.what()}</td><td class="key">${event.reason()}</td></tr>
@endfor
</tbody>
</table>
</details>
@endif
<div class="deeds">
<form hx-post="/settings/webhooks/${webhook.name()}/test" hx-target="next .answer">@template.part.deed(visit = visit, needs = "operator", label = "Send a test event")</form>
@if(visit.hasRole("operator"))
<details class="more"><summary>Remove…<span class="unseen"> ${webhook.name()}</span></summary><button class="quiet" hx-post="/settings/webhooks/${webhook.name()}/remove" hx-confirm="Remove this webhook? It will get no more events." hx-target="next .answer">Stop sending events to ${webhook.name()}</button></details>
@endif
</div>
<div class="answer" aria-live="polite"></div>
</section>
@endfor
<section>
<h2>Add a webhook</h2>
<form class="fields" hx-post="/settings/webhooks" hx-target="next .answer">
<label>Name <input name="name" required autocomplete="off" placeholder="indexer"></label>
<label>Address <input name="url" type="url" required autocomplete="off" placeholder="https://hooks.example.com/events" size="36"></label>
<label>For buckets of account <input name="account" autocomplete="off" placeholder="default, or * for all"></label>
<label>Token <input name="token" type="password" autocomplete="new-password" placeholder="none"></label>
<label class="check"><input type="checkbox" name="inside" value="yes"> Allow a private or loopback address</label>
<div>@template.part.deed(visit = visit, needs = "operator", label = "Add the webhook", look = "main")</div>
</form>
<p class="muted"><small>Each event carries the token as <code>Authorization: Bearer</code>. An existing webhook of this name gets the new address and token.</small></p>
<div class="answer" aria-live="polite"></div>
</section>
`)
