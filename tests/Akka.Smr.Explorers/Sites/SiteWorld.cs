using System.Collections.Immutable;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Sites.Core;

namespace Akka.Smr.Explorers.Sites;

internal enum LeaseHold
{
    None,
    Held,

    /// <summary>Held since before a promotion began to wait, so it ends within that wait.</summary>
    Ending,
}

internal enum CallStatus
{
    NotStarted,
    Running,
    Succeeded,
    Failed,
}

/// <summary>One machine.</summary>
/// <param name="Node">The production node.</param>
/// <param name="Disk">Its stored state.</param>
/// <param name="HasData">True if its replica has the group's log.</param>
/// <param name="HasWaited">True if <c>site.timeout</c> has passed since its start.</param>
/// <param name="IsAhead">True if its wall clock has jumped.</param>
/// <param name="Lease">Its lease.</param>
internal record struct SiteMachine(
    Numbered<SiteNode> Node, Numbered<SiteState>? Disk, bool HasData, bool HasWaited, bool IsAhead, LeaseHold Lease)
{
    public readonly SiteView View => Node.Value.View;
}

/// <summary>The work that the host does for one call, and what the properties remember of that call.</summary>
/// <param name="Node">The number of its node.</param>
/// <param name="Command">The call.</param>
internal record struct HostedCall(int Node, SiteCommand Command)
{
    public CallStatus Status { get; set; }

    public Numbered<CallWork>? Work { get; set; }

    /// <summary>The reports of the current survey so far, with null for a silent node.</summary>
    public ImmutableArray<Numbered<SiteReport>?> Reports { get; set; } = [];

    /// <summary>The term in its last request before its first step.</summary>
    public long KnownTerm { get; set; }

    /// <summary>The term of its first step; zero until then.</summary>
    public long OwnTerm { get; set; }

    /// <summary>True if it has continued after its first step.</summary>
    public bool HasBegun { get; set; }
}

/// <summary>The one group as a site has it. A switch-over moves its members, and a promotion founds a successor.</summary>
/// <param name="Epoch">The epoch of the site's logs.</param>
/// <param name="HasMembers">True if the site has the members of a group that can commit.</param>
internal record struct SiteGroup(long Epoch, bool HasMembers);

/// <summary>One state of both sites, the third site and the network. East has the index 0, and west the index 1.</summary>
internal sealed class SiteWorld
{
    public required SiteMachine[] Machines { get; set; }

    public required HostedCall[] Calls { get; set; }

    public SiteGroup[] Groups { get; private set; } = [new(0, HasMembers: true), new(0, HasMembers: false)];

    /// <summary>The index of the latest cut. Each cut has another, so that two decisions never agree by chance.</summary>
    public long Index { get; set; }

    public Numbered<LeaseState>? ThirdSite { get; set; }

    /// <summary>A request that is still in the network, with the numbers of its sender and receiver.</summary>
    public (Numbered<CallWork> Survey, int From, int To)? Late { get; set; }

    public bool IsPartitioned { get; set; }

    public SiteFaults Faults { get; set; }

    public bool HasLaterCut { get; set; }

    /// <summary>True once a node has heard of another outside a call. That happens once, and for each restart.</summary>
    public bool HasGreeted { get; set; }

    /// <summary>The first term of each change that has founded or moved the group, with the index of its cut.</summary>
    public ImmutableArray<(long Change, long Index)> UsedCuts { get; set; } = [];

    /// <summary>The term and the site of the last promotion that has founded a successor. Both sites have commands of their own.</summary>
    public (long Term, int Site) Fork { get; set; }

    /// <summary>The highest term in which the operator has confirmed a rejoin.</summary>
    public long RejoinedTerm { get; set; }

    public SiteWorld Copy()
    {
        var copy = (SiteWorld)MemberwiseClone();
        (copy.Machines, copy.Calls, copy.Groups) = ([.. Machines], [.. Calls], [.. Groups]);
        return copy;
    }

    /// <summary>Hashes what decides the future if no call and no fault follows.</summary>
    public ulong HashOfSites()
    {
        var hash = Mix(0, Index, ThirdSite?.Id ?? 0, Fork.Term, Fork.Site, RejoinedTerm, Bit(Faults.HasFlag(SiteFaults.Wipe)));
        foreach (var (node, disk, hasData, hasWaited, isAhead, lease) in Machines)
            hash = Mix(hash, node.Id, disk?.Id ?? 0, Bit(hasData), Bit(hasWaited), Bit(isAhead), (long)lease);
        foreach (var group in Groups)
            hash = Mix(hash, group.Epoch, Bit(group.HasMembers));
        foreach (var (change, index) in UsedCuts)
            hash = Mix(hash, change, index);
        return hash;
    }

    public ulong Hash()
    {
        var hash = Mix(HashOfSites(), Late?.Survey.Id ?? 0, Late?.From ?? 0, Late?.To ?? 0, Bit(IsPartitioned), (long)Faults);
        foreach (var call in Calls)
        {
            hash = Mix(hash, (long)call.Status, call.Work?.Id ?? 0, call.KnownTerm, call.OwnTerm, Bit(call.HasBegun));
            foreach (var report in call.Reports)
                hash = Mix(hash, report?.Id ?? 0);
        }

        return Mix(hash, Bit(HasLaterCut), Bit(HasGreeted));
    }

    private static long Bit(bool value) => value ? 1 : 0;

    private static ulong Mix(ulong hash, params ReadOnlySpan<long> values)
    {
        foreach (var value in values)
            hash = ObjectGraph.Mix(hash, value);
        return hash;
    }
}
