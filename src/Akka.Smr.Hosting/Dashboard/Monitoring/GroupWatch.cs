using System.Collections.Concurrent;

namespace Akka.Smr.Hosting.Dashboard.Monitoring;

/// <summary>Combines the status reports of a group's members into one view.</summary>
internal sealed class GroupWatch(StartedGroup group, SmrClient client, GroupStatistics traffic, EventLog events, TimeProvider time)
{
    private readonly StatusPoller _here = new(() => client.Status(), time);
    private readonly ConcurrentDictionary<string, StatusPoller> _members = new(StringComparer.Ordinal);

    // The member list comes from the most up-to-date report. A node that was removed long ago would list members that are gone.
    private volatile GroupStatus? _wisest;

    public SmrClient Client => client;

    /// <summary>Summarizes the group from this node's status, without polling the other members.</summary>
    public async Task<GroupSummary> Summarize()
    {
        await _here.Ask().ConfigureAwait(false);
        var status = _here.Answers ? _here.Said : null;
        return new GroupSummary(group.Name, group.HasReplica ? status?.Role : null, status?.Leader, status is { Leader: not null, IsHealthy: true });
    }

    /// <summary>Polls all members. A member that does not respond is shown with its last status.</summary>
    public async Task<GroupView> Look()
    {
        if (_wisest is null)
            await _here.Ask().ConfigureAwait(false);
        await Task.WhenAll((_wisest ?? _here.Said)?.Members.Select(member => Of(member).Ask()).Append(_here.Ask()) ?? []).ConfigureAwait(false);

        var said = _members.Values.Append(_here).Select(each => (Status: each.Said, each.Answers)).Where(each => each.Status is not null).ToArray();
        var wisest = said.OrderByDescending(each => each.Answers).ThenByDescending(each => each.Status!.Term).ThenByDescending(each => each.Status!.Role == "Leader")
            .ThenByDescending(each => each.Status!.LastLogIndex).FirstOrDefault().Status;
        _wisest = wisest is { Members.Count: > 0 } ? wisest : _wisest;
        var known = _wisest ?? wisest;
        foreach (var address in _members.Keys.Except(known?.Members.Select(member => member.Address) ?? []))
            _members.TryRemove(address, out _);

        var commit = said.Select(each => each.Status!.CommitIndex).DefaultIfEmpty().Max();
        var members = known?.Members.OrderBy(member => member.Name, StringComparer.Ordinal).Select(member => Report(member, known, commit)).ToArray() ?? [];
        return new GroupView(
            group.Name,
            group.Node,
            said.Where(each => each.Answers).Select(each => each.Status!).OrderByDescending(status => status.Term).FirstOrDefault(status => status.Leader is not null)?.Leader,
            said.Select(each => each.Status!.Term).DefaultIfEmpty().Max(),
            commit,
            Quorum.MayFail(members),
            members,
            LeaseView.Of(known?.Lease),
            SessionsView.Of(known?.Sessions),
            traffic.Read(),
            events.Of(group.Name));
    }

    private StatusPoller Of(GroupMember member) =>
        _members.GetOrAdd(member.Address, static (_, asked) => new StatusPoller(() => asked.client.StatusOf(asked.member), asked.time), (client, member, time));

    private MemberReport Report(GroupMember member, GroupStatus known, long commit)
    {
        var asked = Of(member);
        var said = asked.Said;
        var intended = known.IntendedMembers.FirstOrDefault(other => other.Name == member.Name)?.Kind ?? (known.IntendedMembers.Count > 0 ? "removed" : member.Kind);
        return new MemberReport(
            member.Name,
            NodeAddress.Shorten(member.Address),
            member.Kind,
            member.Priority,
            intended == member.Kind ? null : intended,
            asked.Answers,
            asked.Answers ? null : (long?)asked.SilentFor?.TotalMilliseconds,
            said is null ? null : Math.Max(0, commit - said.AppliedIndex),
            said is null ? null : ReplicaView.Of(said));
    }
}
