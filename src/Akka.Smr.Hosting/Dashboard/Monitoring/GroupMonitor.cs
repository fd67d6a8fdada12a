using System.Collections.Concurrent;
using Akka.Smr.Hosting.Health;
using Akka.Smr.Hosting.Sites;

namespace Akka.Smr.Hosting.Dashboard.Monitoring;

/// <summary>Combines the status reports of a group's members into one view.</summary>
internal sealed class GroupMonitor(StartedGroup group, SmrClient client, GroupStatistics traffic, EventLog events, TimeProvider time)
{
    private readonly StatusPoller _local = new(() => client.Status(), time);
    private readonly ConcurrentDictionary<string, StatusPoller> _members = new(StringComparer.Ordinal);
    private readonly StatusPoller[] _listed =
    [
        .. client.ListedMembers.Select(
            listed => new StatusPoller(() => client.StatusOf(new GroupMember(listed.Name, listed.Address, "voter")), time)),
    ];

    // The member list comes from the most up-to-date report. A node that was removed long ago would list members that are gone.
    private volatile GroupStatus? _mostCurrent;

    public SmrClient Client => client;

    /// <summary>Returns the nodes that follow the group at a standby site; null if they are the listed members.</summary>
    public Func<IReadOnlyList<MemberAddress>?> FindCopies { get; init; } = static () => null;

    /// <summary>Summarizes the group from this node's status, without polling the other members.</summary>
    public async Task<GroupSummary> Summarize()
    {
        await _local.Poll().ConfigureAwait(false);
        var status = _local.IsResponding ? _local.LastStatus : null;
        var isHealthy = status is { IsHealthy: true } && (status.Leader is not null || status.IsStandby());
        return new GroupSummary(group.Name, group.HasReplica ? status?.Role : null, status?.Leader, isHealthy);
    }

    /// <summary>Polls all members. A member that does not respond is shown with its last status.</summary>
    public async Task<GroupView> Poll()
    {
        var site = SiteSummary.Of(client.System, group.Name);
        var view = site is { HasNoMembers: true } ? PollCopies(FindCopies() ?? client.ListedMembers) : PollMembers();
        return await view.ConfigureAwait(false) with { Site = site };
    }

    /// <summary>Polls the replicas of a site that is not the primary. The members in their logs are those of the other site.</summary>
    private async Task<GroupView> PollCopies(IReadOnlyList<MemberAddress> nodes)
    {
        _mostCurrent = null;
        var copies = nodes.OrderBy(static node => node.Name, StringComparer.Ordinal)
            .Select(static node => new GroupMember(node.Name, node.Address, "standby")).ToList();
        await Task.WhenAll(copies.Select(copy => PollerOf(copy).Poll())).ConfigureAwait(false);
        var reported = copies.Select(copy => PollerOf(copy).LastStatus).OfType<GroupStatus>().ToList();
        var known = reported.MaxBy(static status => status.CommitIndex);
        var commit = known?.CommitIndex ?? 0;
        var members = copies.ConvertAll(copy => Report(copy, [], commit));
        var following = members.Count(static member => member is { Answers: true, Said.Healthy: true });
        return new GroupView(
            group.Name, group.Node, Leader: null, known?.Term ?? 0, commit, following - ((members.Count / 2) + 1), members,
            LeaseView.Of(known?.Lease), SessionsView.Of(known?.Sessions), traffic.Read(), events.Of(group.Name));
    }

    private async Task<GroupView> PollMembers()
    {
        if (_mostCurrent is null)
            await _local.Poll().ConfigureAwait(false);
        await Task.WhenAll((_mostCurrent ?? _local.LastStatus)?.Members.Select(member => PollerOf(member).Poll()).Append(_local.Poll())
            ?? []).ConfigureAwait(false);

        var reported = _members.Values.Append(_local).Select(each => (Status: each.LastStatus, each.IsResponding))
            .Where(each => each.Status is not null).ToArray();
        var mostCurrent = reported.OrderByDescending(each => each.IsResponding).ThenByDescending(each => each.Status!.Term)
            .ThenByDescending(each => each.Status!.Role == "Leader")
            .ThenByDescending(each => each.Status!.LastLogIndex).FirstOrDefault().Status;
        _mostCurrent = mostCurrent is { Members.Count: > 0 } ? mostCurrent : _mostCurrent;
        var known = _mostCurrent ?? mostCurrent;
        foreach (var address in _members.Keys.Except(known?.Members.Select(member => member.Address) ?? []))
            _members.TryRemove(address, out _);

        var commit = reported.Select(each => each.Status!.CommitIndex).DefaultIfEmpty().Max();
        var members = known?.Members.OrderBy(member => member.Name, StringComparer.Ordinal)
            .Select(member => Report(member, known.IntendedMembers, commit)).ToArray() ?? [];
        return new GroupView(
            group.Name,
            group.Node,
            reported.Where(each => each.IsResponding).Select(each => each.Status!).OrderByDescending(status => status.Term).FirstOrDefault(
                status => status.Leader is not null)?.Leader,
            reported.Select(each => each.Status!.Term).DefaultIfEmpty().Max(),
            commit,
            Quorum.MayFail(members),
            members,
            LeaseView.Of(known?.Lease),
            SessionsView.Of(known?.Sessions),
            traffic.Read(),
            events.Of(group.Name))
        {
            Detail = members.Length == 0 ? await FindObstacle().ConfigureAwait(false) : null,
        };
    }

    /// <summary>Returns the faults of the listed nodes while no member is known. Only the founder knows why a restore fails.</summary>
    private async Task<string?> FindObstacle()
    {
        await Task.WhenAll(_listed.Select(static node => node.Poll())).ConfigureAwait(false);
        var faults = _listed.Append(_local).Where(static node => node.IsResponding).Select(static node => node.LastStatus)
            .Where(static status => status?.Fault is not null).Select(static status => $"{status!.Node}: {status.Fault}").Distinct();
        return string.Join(' ', faults) is { Length: > 0 } text ? text : null;
    }

    private StatusPoller PollerOf(GroupMember member) =>
        _members.GetOrAdd(member.Address, static (_, asked) =>
            new StatusPoller(() => asked.client.StatusOf(asked.member), asked.time), (client, member, time));

    private MemberReport Report(GroupMember member, IReadOnlyList<GroupMember> intendedMembers, long commit)
    {
        var asked = PollerOf(member);
        var reported = asked.LastStatus;
        var intended = intendedMembers.FirstOrDefault(other => other.Name == member.Name)?.Kind
            ?? (intendedMembers.Count > 0 ? "removed" : member.Kind);
        return new MemberReport(
            member.Name,
            NodeAddress.Shorten(member.Address),
            member.Kind,
            member.Priority,
            intended == member.Kind ? null : intended,
            asked.IsResponding,
            asked.IsResponding ? null : (long?)asked.SilentFor?.TotalMilliseconds,
            reported is null ? null : Math.Max(0, commit - reported.AppliedIndex),
            reported is null ? null : ReplicaView.Of(reported));
    }
}
