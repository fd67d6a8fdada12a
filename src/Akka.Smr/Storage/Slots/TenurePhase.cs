using Akka.Smr.Storage.Slots.Failover;

namespace Akka.Smr.Storage.Slots;

/// <summary>The phase of a node's claim of a slot, with the pure rules by which it changes.</summary>
/// <param name="Terms">The terms under which checks pass; null while none may.</param>
internal closed record TenurePhase(SlotTerms? Terms)
{
    /// <summary>Returns the first phase of a claim.</summary>
    /// <param name="terms">The slot's terms in the view after which the claim was written; null if the slot could not run then.</param>
    public static TenurePhase Of(SlotTerms? terms) => terms is { } decided ? new Writing(decided) : new Held(Earlier: null);

    /// <summary>Returns the phase after a survey that shows the claim as the slot's newest.</summary>
    public TenurePhase Follow(FailoverView view, int slot, SlotClaim claim)
    {
        var terms = view.TermsOf(slot);
        if (terms is not null && terms == Terms)
            return this;
        return this switch
        {
            Writing => Decide(new Held(Terms)),
            Held held => Decide(held),
            WriterEnded => new WriterEnded(Terms: null),
            ClaimingAgain => new ClaimingAgain(Terms: null),
            Released => this,
        };

        TenurePhase Decide(Held held) =>
            terms is not { } decided ? (FailoverRules.IsReportDue(view, slot, claim) ? held with { ReportedOn = view.Timeline } : held)
            : FailoverRules.MayContinue(view, slot, claim, held.Earlier) ? new Writing(decided)
            : new WriterEnded(Terms: null);
    }

    /// <summary>Returns the phase after the writer has ended by itself.</summary>
    public TenurePhase WithoutWriter() => this is Writing or Held ? new WriterEnded(Terms) : this;

    /// <summary>The writer and the checks use a timeline on which the slot may run.</summary>
    internal sealed record Writing(SlotTerms Decided) : TenurePhase(Decided);

    /// <summary>The writer and the checks wait for the decision on a new timeline. The replicas keep running.</summary>
    /// <param name="Earlier">
    /// The terms under which they have run. It is null if the claim was written before the slot could run, and such a claim never
    /// continues. A failover could otherwise erase a decision, and keep its consequences.
    /// </param>
    /// <param name="ReportedOn">The last timeline on which the writer was told to report; null for none.</param>
    internal sealed record Held(SlotTerms? Earlier, long? ReportedOn = null) : TenurePhase(Terms: null);

    /// <summary>The writer has ended, or must not continue. No replica runs until the next claim has its own writer.</summary>
    internal sealed record WriterEnded(SlotTerms? Terms) : TenurePhase(Terms);

    /// <summary>Like <see cref="WriterEnded"/>, but the database may have the next claim already.</summary>
    internal sealed record ClaimingAgain(SlotTerms? Terms) : TenurePhase(Terms);

    /// <summary>The node has given up the slot. No other phase follows.</summary>
    internal sealed record Released(SlotTerms? Terms) : TenurePhase(Terms);
}
