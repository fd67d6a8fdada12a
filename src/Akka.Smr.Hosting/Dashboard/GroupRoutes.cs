using System.Globalization;
using Akka.Actor;
using Akka.Smr.Hosting.Dashboard.Access;
using Akka.Smr.Hosting.Dashboard.Api;
using Akka.Smr.Hosting.Dashboard.Monitoring;
using Akka.Smr.Raft.Membership;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using SessionOptions = Akka.Smr.Raft.Sessions.SessionOptions;

namespace Akka.Smr.Hosting.Dashboard;

/// <summary>The JSON endpoints with which operators inspect and change one group.</summary>
internal static class GroupRoutes
{
    private const long MaxEntries = 1000;

    private delegate Task<IResult> RouteHandler(SmrClient client, HttpContext http);

    public static void Map(IEndpointRouteBuilder routes, JsonResponder responder, Func<HttpContext, string> groupOf)
    {
        routes.MapGet("/token", responder.HandleStatus(responder.Token));
        routes.MapGet("/members", responder.HandleStatus(http => Members(responder.Node.Group(groupOf(http)))));
        routes.MapGet("/status", ForReaders(Status));
        routes.MapGet("/digest", ForReaders(Digest));
        routes.MapGet("/log", ForReaders(Log));

        routes.MapPost("/admin/transfer", With(Transfer));
        routes.MapPost("/admin/snapshot", With(TakeSnapshot));
        routes.MapPost("/admin/members", With((client, http) => ChangeMembers(client, responder.Node.System, http)));
        routes.MapPost("/admin/lease", With(ChangeLease));
        routes.MapPost("/admin/commit-quorum", With(ChangeCommitQuorum));
        routes.MapPost("/admin/sessions", With(ChangeSessions));
        routes.MapGet("/events", With(GroupEvents.Serve, RouteLimit.Streams));
        routes.MapGet("/journal", With(IJournalEndpoint.Handle));
        routes.MapGet("/backup", With(Backup, RouteLimit.Backups));
        routes.MapGet("/survivors", With((client, http) => RecoveryRoutes.Inspect(http, client.System, client.InspectSurvivors)));
        routes.MapPost("/admin/recover", With(
            static (client, http) => RecoveryRoutes.Recover<RecoveryPlan, RecoveryReport>(http, client.Recover), RouteLimit.Uploads));
        routes.MapPost("/admin/replace-state", With(static (client, http) => OnMember(client, http, client.ReplaceDivergedState)));
        routes.MapPost("/admin/accept-results", With(static (client, http) => OnMember(client, http, client.AcceptChangedResults)));
        routes.MapPost("/admin/discard-replica", With(DiscardRoutes.Replica));
        routes.MapPost("/admin/discard-lost-events", With(DiscardRoutes.LostEvents));
        routes.MapPost("/admin/retry-work", With(static (client, http) => ResolveWork(client.RetrySetAsideWork(http.RequestAborted))));
        routes.MapPost("/admin/discard-work", With(static (client, http) => ResolveWork(client.DiscardSetAsideWork(http.RequestAborted))));
        routes.MapPost("/admin/discard-call", With(DiscardCall));
        routes.MapPost("/admin/resume", With(ResumeRoute.Serve));
        routes.MapPost("/admin/import-etcd", With(ImportRoute.Serve, RouteLimit.Uploads));
        routes.MapGet("/ledger", With(ILedgerEndpoint.Handle));
        routes.MapPost("/admin/ledger", With(static (client, http) => ILedgerEndpoint.Handle(client, AuditLog.OmitBody(http, "an entry"))));
        routes.MapPost("/admin/scrub", responder.Handle(http => ScrubRoute.Serve(responder.Node.Group(groupOf(http)), http)));
        ITopicsEndpoints.Installed?.Map(routes, responder, groupOf);

        RequestDelegate With(RouteHandler handler, RouteLimit? limit = null) =>
            responder.Handle(http => handler(responder.Node.Group(groupOf(http)).Client, http), limit);

        RequestDelegate ForReaders(RouteHandler handler) =>
            responder.HandleStatus(http => handler(responder.Node.Group(groupOf(http)).Client, http));
    }

    private static async Task<IResult> Members(GroupMonitor group)
    {
        var view = await group.Poll().ConfigureAwait(false);
        return Json.Of(view with { HasTopics = ITopicsEndpoints.Installed?.HasTopics(group.Client.System, view.Group) == true });
    }

    private static Task<IResult> Backup(SmrClient client, HttpContext http) => BackupDownload.Serve(http, client.Group, client.Backup);

    private static async Task<IResult> ResolveWork(Task<SmrResult<long>> call)
    {
        var result = await call.ConfigureAwait(false);
        return result.IsDone ? Json.Of(new WorkCountView(result.Value)) : Json.NotDone(result);
    }

    private static async Task<IResult> DiscardCall(SmrClient client, HttpContext http)
    {
        var request = await Json.Read(http, DashboardJson.Default.DiscardCallRequest).ConfigureAwait(false);
        var result = await client.DiscardCall(Required(request.Name, "name"), http.RequestAborted).ConfigureAwait(false);
        return result.IsDone ? Json.Of(new WorkCountView(result.Value ? 1 : 0)) : Json.NotDone(result);
    }

    private static async Task<IResult> Status(SmrClient client, HttpContext http) =>
        Json.Of(StatusView.Of(await client.Status(http.RequestAborted).ConfigureAwait(false)));

    private static async Task<IResult> Digest(SmrClient client, HttpContext http)
    {
        var digest = await client.Digest(http.RequestAborted).ConfigureAwait(false);
        return Json.Of(DigestView.Of(digest.AppliedIndex, digest.Chain, digest.Sessions, digest.State));
    }

    private static async Task<IResult> Log(SmrClient client, HttpContext http)
    {
        var first = Math.Max(Index(http, "from") ?? 1, 1);
        var last = Math.Min(
            Index(http, "to") ?? long.MaxValue, first > long.MaxValue - MaxEntries ? long.MaxValue : first + MaxEntries - 1);
        var lines = await client.Log(first, last, http.RequestAborted).ConfigureAwait(false);
        return Json.Of(
            new LogView(
                [.. lines.Select(line =>
                    new EntryView(line.Index, line.Term, line.Kind, line.Checksum.ToString("x16", CultureInfo.InvariantCulture)))]));
    }

    private static async Task<IResult> Transfer(SmrClient client, HttpContext http)
    {
        var request = await Json.Read(http, DashboardJson.Default.TransferRequest).ConfigureAwait(false);
        return Json.Of(await client.TransferLeadership(request.To ?? "", http.RequestAborted).ConfigureAwait(false));
    }

    private static async Task<IResult> TakeSnapshot(SmrClient client, HttpContext http)
    {
        if (http.Request.Query["on"].ToString() is not { Length: > 0 } name)
            return Json.Of(await client.TakeSnapshot(http.RequestAborted).ConfigureAwait(false));
        var member = await FindMember(client, http, name).ConfigureAwait(false);
        return Json.Of(await client.TakeSnapshotOn(member, http.RequestAborted).ConfigureAwait(false));
    }

    /// <summary>Makes a call for the member that the request's body names.</summary>
    private static async Task<IResult> OnMember(
        SmrClient client, HttpContext http, Func<GroupMember, CancellationToken, Task<SmrResult<bool>>> call)
    {
        var request = await Json.Read(http, DashboardJson.Default.NamedMember).ConfigureAwait(false);
        var member = await FindMember(client, http, Required(request.Name, "name")).ConfigureAwait(false);
        return Json.Of(await call(member, http.RequestAborted).ConfigureAwait(false));
    }

    private static async Task<GroupMember> FindMember(SmrClient client, HttpContext http, string name)
    {
        var members = (await client.Status(http.RequestAborted).ConfigureAwait(false)).Members;
        return members.FirstOrDefault(member => member.Name == name)
            ?? throw new BadRequestException(
                $"No member is called {name}: choose one of {string.Join(", ", members.Select(member => member.Name))}.");
    }

    private static async Task<IResult> ChangeMembers(SmrClient client, ActorSystem system, HttpContext http)
    {
        var request = await Json.Read(http, DashboardJson.Default.MembersRequest).ConfigureAwait(false);
        var deadline = http.RequestAborted;
        var force = request.Force == true;
        var result = await (request switch
        {
            { Add: { } add } => Add(client, add, force, system, deadline),
            { Promote: { } promote } => client.PromoteMember(Required(promote.Name, "name"), deadline),
            { Remove: { } remove } => client.RemoveMember(Required(remove.Name, "name"), force, deadline),
            { Prioritize: { } member } => client.ChangePriority(
                Required(member.Name, "name"), Count(member.Priority, "priority") ?? throw new BadRequestException("priority is missing"),
                deadline),
            _ => throw new BadRequestException("the body must have add, promote, prioritize or remove"),
        }).ConfigureAwait(false);
        return result is { Code: ReasonCode.NoLiveMajority, Detail: { } detail }
            ? Json.Failed(StatusCodes.Status409Conflict, "no_live_majority", detail, result.Leader)
            : Json.Of(result);
    }

    /// <summary>
    /// Adds a member. By default it is a learner, to be promoted after it has caught up. The kinds "voter" and "witness" perform both
    /// steps.
    /// </summary>
    private static Task<SmrResult<bool>> Add(
        SmrClient client, AddedMember member, bool force, ActorSystem system, CancellationToken deadline)
    {
        var name = Required(member.Name, "name");
        var address = NodeAddress.Read(Required(member.Address, "address"), system);
        return member.Kind switch
        {
            null or "learner" => client.AddLearner(name, address, force, deadline),
            "voter" => client.AddMember(name, address, deadline),
            "witness" => client.AddWitness(name, address, deadline),
            var kind => throw new BadRequestException($"kind must be learner, voter or witness, but was [{kind}]"),
        };
    }

    private static async Task<IResult> ChangeCommitQuorum(SmrClient client, HttpContext http)
    {
        var request = await Json.Read(http, DashboardJson.Default.CommitQuorumRequest).ConfigureAwait(false);
        var size = request.Size ?? throw new BadRequestException("size is missing: give the number of voters, or 0 for a majority");
        return Json.Of(await client.ChangeCommitQuorum(size, http.RequestAborted).ConfigureAwait(false));
    }

    /// <summary>
    /// Sets the lease parameters. A request without a duration disables leases. An omitted drift is that of the settings, or that of the
    /// current lease if it is greater.
    /// </summary>
    private static async Task<IResult> ChangeLease(SmrClient client, HttpContext http)
    {
        var request = await Json.Read(http, DashboardJson.Default.LeaseRequest).ConfigureAwait(false);
        var lease = Time(request.DurationMs, "duration_ms") is { } duration
            ? new LeaseTerms(duration, Time(request.MaxDriftMs, "max_drift_ms") ?? await DefaultDrift().ConfigureAwait(false))
            : null;
        return Json.Of(await client.ChangeLease(lease, http.RequestAborted).ConfigureAwait(false));

        async Task<TimeSpan> DefaultDrift()
        {
            var current = (await client.Status(http.RequestAborted).ConfigureAwait(false)).Lease;
            return current?.MaxDrift > client.LeaseMaxDrift ? current.MaxDrift : client.LeaseMaxDrift;
        }
    }

    /// <summary>
    /// Sets the session limits. Omitted limits keep their current values, or get the defaults if the group has no replicated limits yet.
    /// </summary>
    private static async Task<IResult> ChangeSessions(SmrClient client, HttpContext http)
    {
        var request = await Json.Read(http, DashboardJson.Default.SessionsRequest).ConfigureAwait(false);
        var now = (await client.Status(http.RequestAborted).ConfigureAwait(false)).Sessions ?? new SessionOptions();
        var limits = now with
        {
            MaxSessions = Count(request.MaxSessions, "max_sessions") ?? now.MaxSessions,
            WindowCommands = Count(request.WindowCommands, "window_commands") ?? now.WindowCommands,
            MaxReplyBytes = Count(request.MaxReplyBytes, "max_reply_bytes") ?? now.MaxReplyBytes,
            ExpireAfter = Time(request.ExpireAfterMs, "expire_after_ms") ?? now.ExpireAfter,
            MaxNameBytes = Count(request.MaxNameBytes, "max_name_bytes") ?? now.MaxNameBytes,
            MaxExpiredNames = Count(request.MaxExpiredNames, "max_expired_names") ?? now.MaxExpiredNames,
        };
        return Json.Of(await client.ChangeSessions(limits, http.RequestAborted).ConfigureAwait(false));
    }

    private static string Required(string? text, string name) =>
        text is { Length: > 0 } ? text : throw new BadRequestException($"{name} is missing");

    private static int? Count(long? number, string name) => (int?)Within(number, int.MaxValue, name);

    /// <summary>Converts a duration of at most one day.</summary>
    private static TimeSpan? Time(long? milliseconds, string name) =>
        Within(milliseconds, 86_400_000, name) is { } time ? TimeSpan.FromMilliseconds(time) : null;

    private static long? Within(long? number, long max, string name) =>
        number is null || (number >= 0 && number <= max) ? number : throw new BadRequestException($"{name} must be between 0 and {max}");

    private static long? Index(HttpContext http, string name)
    {
        if (!http.Request.Query.TryGetValue(name, out var text))
            return null;
        return long.TryParse(text.ToString(), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var index)
            ? index
            : throw new BadRequestException($"{name} must be a whole number");
    }
}
