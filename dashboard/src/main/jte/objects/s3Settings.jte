@import java.util.Map
@import io.spillway.dashboard.Words
@import io.spillway.dashboard.objects.BucketSettingsPages.Setting
@param String bucket
@param Map<String, Setting> settings
!{var versioning = settings.get("versioning");}
!{var status = versioning.elementText("Status");}
@template.objects.card(id = "versioning", title = "Versioning", help = "Keeps overwritten and deleted objects as noncurrent versions.", state = status.isEmpty() ? "Off" : status, problem = versioning.problem(), content = @`
<form hx-post="${versioning.action()}"><input type="hidden" name="status" value="${status.equals("Enabled") ? "Suspended" : "Enabled"}"><button>${status.equals("Enabled") ? "Suspend" : "Enable"} versioning</button></form>
`)
!{var lock = settings.get("object-lock");}
@template.objects.card(id = "lock", title = "Object lock", help = "Protects versions from deletion. It needs versioning, and cannot be turned off.", state = lock.document().isEmpty() ? "Off" : "Enabled", problem = lock.problem(), content = @`
<form class="fields" hx-post="${lock.action()}" hx-confirm="Object lock cannot be turned off. Nobody can delete a version under compliance retention before it ends. Continue?">
@template.part.seen(version = lock.document())
<label>Default retention <select name="mode"><option value="" selected="${lock.elementText("Mode").equals("")}">None</option><option value="GOVERNANCE" selected="${lock.elementText("Mode").equals("GOVERNANCE")}">Governance</option><option value="COMPLIANCE" selected="${lock.elementText("Mode").equals("COMPLIANCE")}">Compliance</option></select></label>
<label>Period <input name="period" type="number" min="1" required value="${lock.elementText("Mode").isEmpty() ? "30" : lock.elementText("Days") + lock.elementText("Years")}"></label>
<label>Unit <select name="unit"><option>Days</option><option selected="${!lock.elementText("Years").isEmpty()}">Years</option></select></label>
<div><button>${lock.document().isEmpty() ? "Enable object lock" : "Save retention"}</button></div>
</form>
`)
!{var encryption = settings.get("encryption");}
!{var algorithm = encryption.elementText("SSEAlgorithm");}
@template.objects.card(id = "encryption", title = "Default encryption", help = "Applies to new objects whose request names no encryption. With none, the setting encryption.always decides.", state = algorithm.isEmpty() ? "None" : algorithm, problem = encryption.problem(), content = @`
<form class="fields" hx-post="${encryption.action()}">
@template.part.seen(version = encryption.document())
<label>Type <select name="algorithm"><option value="" selected="${algorithm.equals("")}">None</option><option value="AES256" selected="${algorithm.equals("AES256")}">SSE-S3</option><option value="aws:kms" selected="${algorithm.equals("aws:kms")}">SSE-KMS</option></select></label>
<label>Key ID, for SSE-KMS <input name="kmsKey" value="${encryption.elementText("KMSMasterKeyID")}"></label>
<div><button>Save encryption</button></div>
</form>
`)
!{var lifecycle = settings.get("lifecycle");}
@template.objects.card(id = "lifecycle", title = "Lifecycle", help = "Expires or transitions objects by age, existing ones included.", state = lifecycle.document().isEmpty() ? "None" : Words.count(lifecycle.answer().texts("Status").size(), "rule"), problem = lifecycle.problem(), content = @`
<details>
<summary>New lifecycle rule</summary>
<form class="fields" hx-post="${lifecycle.action()}" hx-confirm="The rule also applies to the objects that are already in the bucket. Add it?">
<label>Rule name <input name="rule" required></label>
<label>Prefix <input name="prefix" placeholder="all objects"></label>
<label>After days <input name="days" type="number" min="0" value="30" required></label>
<label>Action <select name="action"><option value="abort">Abort uploads</option><option value="noncurrent">Delete noncurrent</option><option value="expire">Expire objects</option><option value="transition">Transition objects</option></select></label>
<label>Class, for a transition <input name="class"></label>
<div><button>Add lifecycle rule</button></div>
</form>
</details>
@template.objects.document(setting = lifecycle, label = "Edit as XML")
`)
!{var block = settings.get("publicAccessBlock");}
!{var blocked = block.document().contains(">true<");}
@template.objects.card(id = "public", title = "Public access block", help = "Refuses policies and ACLs that admit everyone.", state = !blocked ? "Off" : block.document().contains(">false<") ? "Partial" : "Enabled", problem = block.problem(), content = @`
<form hx-post="${block.action()}" hx-confirm="${blocked ? "A policy or ACL can then open this bucket to everyone. Continue?" : "Anonymous clients lose their access. Continue?"}"><input type="hidden" name="block" value="${blocked ? "no" : "yes"}"><button>${blocked ? "Allow" : "Block"} public access</button></form>
`)
!{var policy = settings.get("policy");}
@template.objects.card(id = "policy", title = "Access policy", help = "Grants or denies access to users, other accounts or everyone.", state = policy.document().isEmpty() ? "None" : "Set", problem = policy.problem(), content = @`
@template.objects.document(setting = policy, label = "Edit as JSON", example = bucket)
`)
!{var cors = settings.get("cors");}
@template.objects.card(id = "cors", title = "CORS", help = "Lets other websites call this bucket. The dashboard needs no rule.", state = cors.document().isEmpty() ? "None" : Words.count(cors.answer().texts("AllowedOrigin").size(), "origin"), problem = cors.problem(), content = @`
<details>
<summary>New CORS rule</summary>
<form class="fields" hx-post="${cors.action()}">
<label>Origin <input name="origin" placeholder="https://app.example.com" required></label>
<label>Methods <select name="methods"><option>GET, HEAD</option><option>GET, HEAD, PUT, POST</option><option>GET, HEAD, PUT, POST, DELETE</option></select></label>
<div><button>Add CORS rule</button></div>
</form>
</details>
@template.objects.document(setting = cors, label = "Edit as XML")
`)
