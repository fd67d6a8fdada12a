using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Sites.Core.Calls;

/// <summary>
/// The state of one operator's call. It takes the result of its last work, and returns the next. It holds nothing that the nodes lack, so
/// it may stop in any phase and be repeated.
/// </summary>
internal abstract class SiteCall(NodeContext node)
{
    protected static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private List<string> _progress = [];

    // The record in the last request. The reports are merged into it.
    private SiteRecord? _sent;

    protected NodeContext Node { get; } = node;

    protected SiteSettings Settings => Node.Settings;

    /// <summary>The time for which a call waits for replicas.</summary>
    protected TimeSpan Patience => 5 * Settings.Timeout;

    protected CallPhase Phase { get; set; }

    /// <summary>The term of the record that the call has found. From the call's first step on, it is the call's own term.</summary>
    protected long Term { get; set; }

    /// <summary>The picture on which the call's next requests rest.</summary>
    protected SitePicture Picture { get; set; } = null!;

    /// <summary>True if the call changes nothing, so that no later call supersedes it.</summary>
    protected virtual bool IsReadOnly => false;

    /// <summary>Returns the next work. Throws a <see cref="SmrRejectedException"/> if the call cannot go on.</summary>
    public CallWork Continue(object? result)
    {
        if (Phase == CallPhase.New)
            return Inspect();
        var answers = result is IReadOnlyList<SiteReport> reports
            ? new SitePicture(Settings, _sent!, reports, Node.Facts.UtcNow) { Outdated = Node.Facts.Outdated }
            : null;
        if (Phase == CallPhase.Inspecting)
            (Picture, Term) = (answers!, answers!.Record.Term);

        // This is the only check. A call that went on with a later call's record would pass every check of the nodes.
        var seen = Node.State!.Record.Merge((answers ?? Picture).Record);
        return seen.Term > Term && !IsReadOnly ? OnSuperseded(seen, answers) : Advance(answers, result);
    }

    /// <summary>Returns the sentences for the operator since the last call of this method.</summary>
    public IReadOnlyList<string> TakeProgress()
    {
        var progress = _progress;
        _progress = [];
        return progress;
    }

    /// <summary>Handles the result of the current phase.</summary>
    /// <param name="answers">The picture of the nodes that have answered, if the work was a survey.</param>
    /// <param name="result">The result of the work.</param>
    protected abstract CallWork Advance(SitePicture? answers, object? result);

    /// <summary>Handles a result that has arrived after a later call's record.</summary>
    protected virtual CallWork OnSuperseded(SiteRecord seen, SitePicture? answers) => throw SiteErrors.Superseded();

    protected CallWork Inspect(TimeSpan delay = default) => Node.View is { TakesCalls: true, Record: var record }
        ? Update(
            CallPhase.Inspecting, UpdateOf(record), Settings.Nodes.Concat(Settings.OtherNodes).Select(static one => one.Address), delay)
        : throw SiteErrors.RoleUnknown();

    protected static SiteRequest UpdateOf(SiteRecord record) => new(1, SiteStep.Update, record) { WantsSettings = true };

    protected CallWork Update(CallPhase phase, SiteRequest request, IEnumerable<string> addresses, TimeSpan delay = default) =>
        Enter(phase, new CallWork.Survey(request, [.. addresses], delay));

    protected CallWork Enter(CallPhase phase, CallWork work)
    {
        (Phase, _sent) = (phase, (work as CallWork.Survey)?.Request.Record);
        return work;
    }

    protected void Report(string step) => _progress.Add($"{Settings.Name}: {step}");

    /// <summary>Returns the reason why this node cannot finish a change for these groups; null if it can.</summary>
    protected string? MissingRegion(IEnumerable<(string Name, string Owner)> groups) =>
        GroupOwners.Of(groups).Regions.Except(Node.Facts.Local.Regions.Keys).Select(SiteErrors.MissingRegion).FirstOrDefault();

    protected PromotionPlan PlanOf(PromotionRules rules) => rules.ToPlan(rules.Obstacle ?? MissingRegion(rules.Groups));

    protected InvalidOperationException Unexpected() => new($"A {GetType().Name} has no phase {Phase}.");
}
