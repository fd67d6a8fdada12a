using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Sites.Core.Calls;

/// <summary>The phases that a promotion and a switch-over share.</summary>
/// <remarks>
/// <see cref="CallPhase.Beginning"/> and <see cref="CallPhase.Deciding"/> are the two phases of single-decree Paxos among the site's nodes.
/// So all calls that continue one change use the same cut, even if they reach different nodes.
/// </remarks>
internal abstract class TakeoverCall(NodeContext node, SiteChange change, PromotionOptions options) : SiteCall(node)
{
    // The request that begins the change, from the reservation of its term.
    private SiteRequest? _first;

    protected PromotionOptions Options => options;

    /// <summary>The decision that this call has stored.</summary>
    protected SiteDecision? Decision { get; private set; }

    protected override CallWork Advance(SitePicture? answers, object? result) => Phase switch
    {
        CallPhase.Reserving => OnReserved(Accepted(answers!)),
        CallPhase.Beginning => (Picture = Accepted(answers!)).HighestTerm > Term ? throw SiteErrors.Superseded() : OnBegun(),
        CallPhase.Deciding => OnDecided(Picture = Accepted(answers!)),
        CallPhase.Completing => Enter(CallPhase.Adopting, new CallWork.Adopt(Picture = Accepted(answers!), options)),
        CallPhase.Adopting => Store(CallPhase.Finishing, UpdateOf(Picture.Record with { IsFinished = true })),
        CallPhase.Finishing => OnFinished(answers!),
        _ => throw Unexpected(),
    };

    /// <summary>Continues after a majority of this site has stored that it is becoming the primary.</summary>
    protected abstract CallWork OnBegun();

    /// <summary>Continues after a majority of this site has stored the decision.</summary>
    protected abstract CallWork OnDecided(SitePicture picture);

    /// <summary>Continues after this call or an earlier one has finished the change.</summary>
    protected virtual CallWork Conclude() => new CallWork.Succeed();

    /// <summary>Throws if the nodes that have stored the reservation do not allow the call to begin.</summary>
    protected virtual void CheckReservation(SitePicture current)
    {
    }

    /// <summary>
    /// An earlier call that has just begun stops when it finds this call's reservation. This call then takes its place, so that one of
    /// them succeeds. It does so only for a change of its own kind, and never against the other site's promotion.
    /// </summary>
    protected sealed override CallWork OnSuperseded(SiteRecord seen, SitePicture? answers) =>
        Phase == CallPhase.Reserving && answers!.HighestTerm == _first!.Record.Term && seen.Term < _first.Record.Term
        && !seen.IsComplete && seen.Change == change && (change == SiteChange.SwitchOver || seen.Primary == Settings.Name)
            ? Inspect()
            : throw SiteErrors.Superseded();

    /// <summary>Chooses the call's term, and reserves it. That also shows whether the picture has aged.</summary>
    /// <param name="isOnlyStep">True if no group has to change, so that the first step also finishes the change.</param>
    protected CallWork Reserve(bool isOnlyStep = false)
    {
        var (record, term) = (Picture.Record, Node.LastTerm = NextTerm());
        var next = new SiteRecord(term, Settings.Name, change)
        {
            FirstTerm = record.Primary == Settings.Name && !record.IsComplete ? record.FirstTerm : term,
            IsComplete = isOnlyStep,
            IsFinished = isOnlyStep,
            DiscardEpoch = record.DiscardEpochOf(Settings.OtherName),
            PrimaryDiscardEpoch = record.DiscardEpochOf(Settings.Name),
            MinCutTerm = Picture.Role is SiteRole.Halted or SiteRole.HandingOver ? term : record.MinCutTermOf(Settings.Name),
            HaltedEpoch = Picture.Role switch
            {
                SiteRole.Halted => Picture.HighestEpoch,
                SiteRole.Promoting => record.HaltedEpoch,
                _ => null,
            },
        };

        // A reversal has only one possible decision. Without it, a repeated call would wait for a cut of groups that have not left.
        var isReversal = Picture.Role == SiteRole.HandingOver && change == SiteChange.SwitchOver;
        _first = UpdateOf(PromotionOrder.Begin(next, record, Node.Facts.UtcNow)) with
        {
            Decision = isReversal ? new SiteDecision(term, null, KeepsWholeLogs: true) : null,
        };
        return Store(CallPhase.Reserving, UpdateOf(record) with { ReservedTerm = term });
    }

    protected CallWork Decide(SiteDecision decision) =>
        Store(CallPhase.Deciding, UpdateOf(Picture.Record) with { Decision = Decision = decision with { Term = Term } });

    /// <summary>Lets this site take commands, and returns its regions to service.</summary>
    protected CallWork Complete()
    {
        if (Picture.Record.IsFinished)
            return Conclude();
        Report("taking commands.");
        return Store(CallPhase.Completing, UpdateOf(Picture.Record with { IsComplete = true }));
    }

    /// <summary>The clock orders two changes that have no node in common, or only nodes of version 1.1.0.</summary>
    private long NextTerm()
    {
        var position = Settings.Nodes.Concat(Settings.OtherNodes).Select(static one => one.Address).Order(StringComparer.Ordinal)
            .TakeWhile(address => address != Node.Setup.Address).Count();
        var after = (Math.Max(Picture.HighestTerm, Node.LastTerm) >> PromotionOrder.NodeBits) + 1;
        return (Math.Max(after, Node.Facts.UtcNow.ToUnixTimeMilliseconds()) << PromotionOrder.NodeBits) + position;
    }

    private CallWork OnReserved(SitePicture current)
    {
        var first = _first!;
        if (current.HighestTerm > first.Record.Term || current.Record.IsComplete != Picture.Record.IsComplete)
            throw SiteErrors.Superseded();
        CheckReservation(current);
        return Begin(first);
    }

    private CallWork Begin(SiteRequest first)
    {
        (Term, _first) = (first.Record.Term, null);
        return Store(CallPhase.Beginning, first);
    }

    private CallWork OnFinished(SitePicture answers)
    {
        Picture = Accepted(answers);
        return Conclude();
    }

    /// <summary>Sends a request to the nodes that have answered so far.</summary>
    private CallWork Store(CallPhase phase, SiteRequest request) => Update(phase, request, Picture.Addresses);

    /// <summary>Returns the answers if a majority of this site has stored the request. Otherwise throws.</summary>
    private SitePicture Accepted(SitePicture answers) =>
        answers.Record.IsContested && !Picture.Record.IsContested ? throw SiteErrors.Refused(SiteRecord.ContestedText)
        : answers.OwnMinority is { } minority ? throw SiteErrors.Unavailable($"{minority} Then call again.")
        : answers;
}
