using System.Collections.Concurrent;
using Akka.Smr.Hosting.Sites;
using Akka.Smr.Model.Health;

namespace Akka.Smr.Hosting.Dashboard.Monitoring;

/// <summary>Combines the status reports of a group's members into one view.</summary>
internal sealed class GroupMonitor(StartedGroup group, SmrClient client, GroupStatistics traffic, EventLog events, TimeProvider time)
{
    private readonly StatusPoller _local = new(() => StatusOfAnyMember(client), time);
    private readonly ConcurrentDictionary<string, StatusPoller> _members = new(StringComparer.Ordinal);

    // The member list comes from the most up-to-date report. A node that was removed long ago would list members that are gone.
    private volatile GroupStatus? _mostCurrent;

    public SmrClient Client => client;

    /// <summary>Returns the nodes that follow the group at a standby site; null if they are the listed members.</summary>
    public Func<IReadOnlyList<MemberAddress>?> FindCopies { get; init; } = static () => null;

    /// <summary>Returns the region's intentions for a shard with these statuses; null for any other group.</summary>
    public Func<IReadOnlyList<GroupStatus>, ShardPlacement?> FindPlacement { get; init; } = static _ => null;

    // A node takes the name of the member whose slot it claims.
    private string Node => Smr.Get(client.System).Groups.FirstOrDefault(one => one.Name == group.Name)?.Node ?? group.Node;

    /// <summary>Summarizes the group from this node's status, without polling the other members.</summary>
    public async Task<GroupSummary> Summarize()
    {
        await _local.Poll().ConfigureAwait(false);
        var status = _local.Answer;
        var isHealthy = status is { IsHealthy: true } && (status.Leader is not null || status.IsStandby());
        var smr = Smr.Get(client.System);
        var isOwn = smr.HasReplica(group.Name) && (status?.Following is null || status.Node == Node);
        return new GroupSummary(group.Name, isOwn ? status?.Role : null, status?.Leader, isHealthy, smr.Names.RegionOf(group.Name));
    }

    /// <summary>Polls all members. A member that does not respond is shown with its last status.</summary>
    public async Task<GroupView> Poll()
    {
        var site = SiteSummary.Of(client.System, group.Name);
        return site is { HasNoMembers: true }
            ? await PollCopies(FindCopies() ?? client.ListedMembers, site).ConfigureAwait(false)
            : await PollMembers(site).ConfigureAwait(false);
    }

    /// <summary>A replica that is about to become a member knows nothing of the group yet, so another member answers for it.</summary>
    private static async Task<GroupStatus> StatusOfAnyMember(SmrClient client)
    {
        var own = await client.Status().ConfigureAwait(false);
        if (own is not { Leader: null, Following.IsOfRegion: false } || !own.IsSpareOrJoining())
            return own;
        return await Smr.Get(client.System).Rollout.FindMemberNode(client.Group, CancellationToken.None).ConfigureAwait(false) is { } node
            ? await client.StatusOf(new GroupMember("", node.Address, MemberKinds.Voter)).ConfigureAwait(false)
            : own;
    }

    private static List<GroupMember> MembersAt(IEnumerable<MemberAddress> nodes, string kind) =>
        [.. nodes.Select(node => new GroupMember(node.Name, node.Address, kind))];

    /// <summary>Polls the replicas of a site that is not the primary. The members in their logs are those of the other site.</summary>
    private async Task<GroupView> PollCopies(IReadOnlyList<MemberAddress> nodes, SiteSummary site)
    {
        _mostCurrent = null;
        var copies = await PollListed(MembersAt(nodes, MemberKinds.Standby)).ConfigureAwait(false);
        var reported = copies.Select(copy => PollerOf(copy).LastStatus).OfType<GroupStatus>().ToList();
        var known = reported.MaxBy(static status => status.CommitIndex) is { } furthest ? furthest with { IntendedMembers = [] } : null;
        return Describe(new GroupObservation(copies, AnswersOf(copies)), known, reported, site);
    }

    private async Task<GroupView> PollMembers(SiteSummary? site)
    {
        if (_mostCurrent is null)
            await _local.Poll().ConfigureAwait(false);
        await Task.WhenAll((_mostCurrent ?? _local.LastStatus)?.Members.Select(member => PollerOf(member).Poll()).Append(_local.Poll())
            ?? []).ConfigureAwait(false);

        var reported = _members.Values.Append(_local).Select(static each => (Status: each.LastStatus, Answers: each.Answer is not null))
            .Where(static each => each.Status is not null).ToArray();
        var mostCurrent = reported.OrderByDescending(static each => each.Answers).ThenByDescending(static each => each.Status!.Term)
            .ThenByDescending(static each => each.Status!.IsLeader())
            .ThenByDescending(static each => each.Status!.LastLogIndex).FirstOrDefault().Status;
        _mostCurrent = mostCurrent is { Members.Count: > 0 } ? mostCurrent : _mostCurrent;
        var known = _mostCurrent ?? mostCurrent;
        var members = known?.Members ?? [];

        // Only the founder knows why a restore fails, and a bootstrap waits for every listed node.
        var listed = members.Count == 0 ? await PollListed(MembersAt(client.ListedMembers, MemberKinds.Voter)).ConfigureAwait(false) : [];
        foreach (var address in _members.Keys.Except(members.Concat(listed).Select(static member => member.Address)))
            _members.TryRemove(address, out _);

        var answers = AnswersOf(members.Concat(listed));
        if (_local.Answer is { } own && !answers.Exists(answer => answer.Node == own.Node))
            answers.Add(own);
        var seen = new GroupObservation(members, answers) { Listed = listed };
        return Describe(seen, known, [.. reported.Select(static each => each.Status!)], site);
    }

    /// <summary>Polls the nodes of a list, and returns them under the names that they report. An entry need not have a name.</summary>
    private async Task<List<GroupMember>> PollListed(List<GroupMember> nodes)
    {
        await Task.WhenAll(nodes.Select(node => PollerOf(node).Poll())).ConfigureAwait(false);
        return nodes.ConvertAll(node => node with { Name = PollerOf(node).LastStatus?.Node ?? node.Name });
    }

    private List<GroupStatus> AnswersOf(IEnumerable<GroupMember> members) =>
        [.. members.Select(member => PollerOf(member).Answer).OfType<GroupStatus>()];

    private GroupView Describe(GroupObservation seen, GroupStatus? known, List<GroupStatus> reported, SiteSummary? site)
    {
        var verdict = HealthRules.Judge(seen with
        {
            Site = site?.Kind ?? SiteRole.None,
            Placement = FindPlacement(seen.Statuses),
            Stopped = StopNotices.Among(client.System, seen.Members),
        });
        var advice = Remedies.InCommands(verdict.Advice);
        var commit = reported.Select(static status => status.CommitIndex).DefaultIfEmpty().Max();
        return new GroupView(
            group.Name, Node, verdict.Leader, reported.Select(static status => status.Term).DefaultIfEmpty().Max(), commit,
            verdict.MayFail, ReportsOf(seen.Members), LeaseView.Of(known?.Lease), SessionsView.Of(known?.Sessions), traffic.Read(),
            events.Of(group.Name))
        {
            Health = verdict.Health,
            Summary = verdict.Summary,
            Advice = advice,
            AdviceQuotesFaults = seen.Statuses.SelectMany(static status => new[] { status.Fault, status.Validators?.Problem })
                .Any(fault => fault is not null && verdict.Advice.Contains(fault, StringComparison.Ordinal)),
            Problems = ProblemView.Of(verdict),

            // This node also answers after its removal, when its version and hold no longer matter.
            Upgrade = UpgradeView.Of([[.. seen.Statuses.Where(static status => status.FaultKind != ReplicaFault.NotAMember)]]),
            CommitQuorum = known?.CommitQuorum > 0 ? known.CommitQuorum : null,
            ElectionQuorum = known?.ElectionQuorum > 0 ? known.ElectionQuorum : null,
            Listed = ReportsOf(seen.Listed),
            Detail = seen.Members.Count == 0 && verdict.Problems.Any(static problem => problem.Member is not null) ? advice : null,
            Region = Smr.Get(client.System).Names.RegionOf(group.Name),
            Site = site,
            Following = FollowView.Of(seen.Statuses) ?? FollowView.OfNode(client.System, group.Name),
        };

        MemberReport[] ReportsOf(IReadOnlyList<GroupMember> members) =>
        [
            .. members.OrderBy(static member => member.Name, StringComparer.Ordinal)
                .Select(member => Report(member, known?.IntendedMembers ?? [], commit, verdict)),
        ];
    }

    private StatusPoller PollerOf(GroupMember member) =>
        _members.GetOrAdd(member.Address, static (_, asked) =>
            new StatusPoller(() => asked.client.StatusWithLinksOf(asked.member), asked.time), (client, member, time));

    private MemberReport Report(GroupMember member, IReadOnlyList<GroupMember> intendedMembers, long commit, GroupVerdict verdict)
    {
        var asked = PollerOf(member);
        var (reported, answers) = (asked.LastStatus, asked.Answer is not null);
        var intended = intendedMembers.FirstOrDefault(other => other.Name == member.Name)?.Kind
            ?? (intendedMembers.Count > 0 ? "removed" : member.Kind);
        return new MemberReport(
            member.Name,
            NodeAddress.Shorten(member.Address),
            member.Kind,
            member.Priority,
            intended == member.Kind ? null : intended,
            answers,
            answers ? null : (long?)asked.SilentFor?.TotalMilliseconds,
            reported is null ? null : Math.Max(0, commit - reported.AppliedIndex),
            reported is null ? null : ReplicaView.Of(reported, verdict));
    }
}
