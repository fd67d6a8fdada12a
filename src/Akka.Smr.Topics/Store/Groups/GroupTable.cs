using System.Text;
using Akka.Smr.StateMachines;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;
using Akka.Smr.Topics.Protos.Rows;
using Google.Protobuf;

namespace Akka.Smr.Topics.Store.Groups;

/// <summary>Loads, saves and describes consumer groups, and keeps one timer for each group that has members.</summary>
internal sealed class GroupTable(TopicTables tables, ApplyContext apply, ReplicatedTimers timers, StateMachineApi api, int maxGroups)
{
    private const int PageGroups = 64;

    public static bool IsValidName(string name) => name.Length > 0 && Encoding.UTF8.GetByteCount(name) <= Limits.GroupNameBytes;

    /// <summary>Returns false if a group would be new, and no further one is allowed.</summary>
    public bool HasRoomFor(string name) => tables.Head.CountedGroups < maxGroups || tables.Groups.Contains(name);

    /// <summary>Loads a group. An unknown one is empty.</summary>
    public ConsumerGroup Load(string name)
    {
        var stored = tables.Groups.Get(name);
        var row = GroupRow.Parser.ParseFrom(stored ?? []);
        var group = new ConsumerGroup(tables, name, row);

        // Member ids are random, so no member from before a fork is accepted again, whatever its generation.
        if (tables.Head.ForkOffset is var fork && row.ForkOffset != fork)
        {
            (row.ForkOffset, row.Phase, row.Protocol, row.AwaitsResumption) = (fork, GroupPhase.Empty, "", stored is not null);
            row.Members.Clear();
            row.Invited.Clear();
            row.PendingProducers.Clear();
        }

        // Members need time to find a new leader, so a failover restarts all timeouts.
        if (row.Term != apply.Term)
        {
            row.Term = apply.Term;
            group.RestartDeadline();
            foreach (var member in row.Members)
                group.Renew(member);
        }

        return group;
    }

    /// <summary>Loads a group for a member's command. A member from before a fork is the only trace of a group that it has lost.</summary>
    public ConsumerGroup LoadFor(string name, string member)
    {
        var group = Load(name);
        if (member.Length > 0 && !member.EndsWith(group.IdSuffix, StringComparison.Ordinal) && IsValidName(name) && HasRoomFor(name))
        {
            group.Row.AwaitsResumption = true;
            Save(group);
        }

        return group;
    }

    /// <summary>Saves a group. A heartbeat leaves the timer alone, which then fires early and is started again.</summary>
    public void Save(ConsumerGroup group, bool hasTimerFired = false)
    {
        var (row, next, timer) = (group.Row, group.NextTimeout, $"group/{group.Name}");
        if ((next == 0) != (row.CheckAt == 0))
            tables.ChangeHead(head => head.ActiveGroups += next == 0 ? -1 : 1);
        if (hasTimerFired || next < row.CheckAt || (next > 0 && row.CheckAt == 0))
        {
            row.CheckAt = next;
            var delay = TimeSpan.FromMilliseconds(Math.Max(next - tables.Now, 1));
            if (next == 0)
                timers.Cancel(timer);
            else
                timers.StartSingleTimer(timer, new CheckGroup { Group = group.Name }, delay);
        }

        group.UpdateResumption();
        var isCounted = !group.IsUnused && (row.IsCounted || api.CommandHas(Feature.CountedConsumerGroups));
        if (isCounted != row.IsCounted)
            tables.ChangeHead(head => head.CountedGroups += isCounted ? 1 : -1);
        row.IsCounted = isCounted;
        if (group.IsUnused)
            tables.Groups.Remove(group.Name);
        else
            tables.Groups[group.Name] = row.ToByteArray();
    }

    public GroupPage List(ListGroups query) =>
        new() { Groups = { tables.Groups.Range(query.After, PageGroups).Select(row => Summarize(Load(row.Key))) } };

    public GroupDetails Describe(DescribeGroup query)
    {
        var group = Load(query.Group);
        var (details, bytes, isStable) = (Summarize(group), 0, group.Row.Phase == GroupPhase.Stable);
        foreach (var state in group.Row.Members.Skip(query.SkipMembers))
        {
            var data = group.DataOf(state.Id);
            var member = new MemberDetails { Member = state.Id, ClientId = data.ClientId, ClientHost = data.ClientHost };
            member.Instance = state.Instance;
            if (isStable && (query.MaxBytes == 0 || data.CalculateSize() <= query.MaxBytes))
                (member.Metadata, member.Assignment) = (group.MetadataOf(data), data.Assignment);
            if ((bytes += member.CalculateSize()) > Limits.PageBytes && details.Members.Count > 0)
                break;
            details.Members.Add(member);
        }

        return details;
    }

    private static GroupDetails Summarize(ConsumerGroup group) => new()
    {
        Group = group.Name,
        Phase = group.IsUnused ? GroupPhase.Dead : group.Row.Phase,
        ProtocolType = group.Row.ProtocolType,
        Protocol = group.Row.Protocol,
        Generation = group.Row.Generation,
        MemberCount = group.Row.Members.Count,
        IsResuming = group.IsResuming,
        PrecedesFork = group.Row.AwaitsResumption || group.Row.ResumedAt > 0,
    };
}
