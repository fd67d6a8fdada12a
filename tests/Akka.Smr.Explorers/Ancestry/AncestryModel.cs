using Akka.Smr.Explorers.Slots;
using Akka.Smr.Protocol.Discarding;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Explorers.Ancestry;

/// <summary>
/// Lets every replica meet every later epoch that runs, in every state, and judges the rule's verdict by the entries that were really
/// acknowledged. It does not count other copies of an entry, because their nodes may be lost.
/// </summary>
/// <param name="slice">The bounds.</param>
/// <param name="discards">The rule; null for that of the product.</param>
internal sealed class AncestryModel(AncestrySlice slice, Func<Meeting, bool>? discards = null)
{
    private readonly AncestryActions _actions = new(slice);
    private readonly Func<Meeting, bool> _discards = discards ?? (static meeting => meeting.Decide().Discards);

    /// <summary>The invariants that the search does not check, so that a known fault does not hide another.</summary>
    public string[] Ignored { get; init; } = [];

    /// <summary>The product's reasons that the search has seen.</summary>
    public HashSet<DiscardReason> Reasons { get; } = [];

    /// <summary>Returns the number of states. Throws <see cref="InvalidOperationException"/> at the first violation.</summary>
    public int Explore() =>
        StateSearch.Exhaust(_actions.First, world => _actions.From(world).Concat(_actions.Rejoin(world)).Concat(Meet(world)));

    private static bool Contains(string log, string other) => log.StartsWith(other, StringComparison.Ordinal);

    private bool HasLostCommand(AncestryWorld world, Replica replica, Epoch successor) =>
        Enumerable.Range(0, world.Forks + 1).Select(epoch => replica.Log.AsSpan().CommonPrefixLength(world.Epochs[epoch].Committed))
            .Any(length => !Contains(successor.Start, slice.CommandsOf(replica.Log[..length]).TrimEnd('B', 'C', 'D')));

    private static bool LacksEventsOf(AncestryWorld world, int epoch, Replica replica) => world.Epochs[epoch].Events == Events.Missing
        || world.LineTo(epoch).Any(one => world.Epochs[one].Events == Events.Trimmed && !world.Descends(replica.Epoch, one));

    private IEnumerable<AncestryWorld> Meet(AncestryWorld world) =>
        from epoch in Enumerable.Range(1, world.Forks)
        where _actions.Runs(world, epoch)
        from index in slice.Replicas
        where world.Epochs[world.Replicas[index].Epoch].Number < world.Epochs[epoch].Number && !_actions.IsHalted(world, index)
        let next = Meet(world, index, epoch)
        where world.Forks < slice.Forks || slice.Rejoins
        select next;

    private AncestryWorld Meet(AncestryWorld world, int index, int epoch)
    {
        var (replica, successor, meeting) = (world.Replicas[index], world.Epochs[epoch], Meeting.Of(slice, world, index, epoch));
        var isDiscarded = _discards(meeting);
        Reasons.Add(meeting.Decide().Reason);

        var lacksEvents = slice.CommandsOf(replica.Log).Length > 0 && LacksEventsOf(world, epoch, replica);
        var wouldLose = !replica.IsGivenUp && (HasLostCommand(world, replica, successor) || (lacksEvents && !replica.LacksEvents));
        Require(!wouldLose || !(isDiscarded || DiscardsEarly(meeting)), "NoSilentLoss", "drops data that no call has given up");
        var isContained = !replica.IsCorrupt && !lacksEvents && Contains(successor.Start, slice.CommandsOf(replica.Log));
        Require(isDiscarded || !isContained, "NoNeedlessStop", "keeps a log that the successor has");
        var isLeftByPromotion = world.LineTo(epoch).Select(one => world.Epochs[one])
            .Any(fork => fork.Parent == replica.Epoch && fork.PromotedSite == slice.SiteOf(index));
        Require(isDiscarded || !isLeftByPromotion, "PromotionCovers", "keeps a copy that its site's promotion has given up");
        var isPromised = replica.Follows > 0 && world.Descends(epoch, replica.Follows) && world.Rejoin?.Site == slice.SiteOf(index);
        Require(isDiscarded || !isPromised, "RejoinPredicts", "keeps a log after a successful rejoin");
        Require(_discards(meeting with { Consent = meeting.Consent with { IsNamed = true } }), "NoWipe", "ignores the operator's call");

        // A new copy of a log that a rejoin has given up is given up too. A copy that is kept runs on, so that its site can be promoted.
        var isGivenUp = world.Rejoin is { } rejoin && rejoin.Site == slice.SiteOf(index) && rejoin.Epoch != epoch
            && ((rejoin.Reported & (1 << epoch)) != 0 || world.Descends(rejoin.Epoch, epoch));
        var joined = new Replica(epoch, successor.Start, successor.Start.Length) { IsGivenUp = isGivenUp };
        return world.With(index, isDiscarded ? joined : replica with { IsStopped = replica.IsStopped || !meeting.IsAtStandby });

        void Require(bool holds, string invariant, string fault)
        {
            if (!holds && !Ignored.Contains(invariant))
                throw new InvalidOperationException($"The rule breaks {invariant}: replica {index} {fault} in epoch {epoch}. {world}");
        }
    }

    /// <summary>The message with the ancestry may be lost, or come from a replica that has not read its state yet.</summary>
    private bool DiscardsEarly(Meeting meeting) => _discards(meeting with { Ancestry = null })
        || _discards(meeting with { Ancestry = meeting.Ancestry! with { Forks = [] } })
        || _discards(meeting with { Ancestry = meeting.Ancestry! with { Events = EventCoverage.Counting } });
}
