using Akka.Smr.Sites.Leases;

namespace Akka.Smr.Sites.Core.Calls;

/// <summary>A call that describes what a promotion would do. It changes nothing.</summary>
internal sealed class PlanCall(NodeContext node) : SiteCall(node)
{
    private PromotionPlan? _plan;
    private LeaseFence? _leaseFence;

    protected override bool IsReadOnly => true;

    protected override CallWork Advance(SitePicture? answers, object? result) => Phase switch
    {
        CallPhase.Inspecting => OnInspected(),
        CallPhase.ReadingLease => Conclude(_leaseFence!.Judge(result as LeaseAnswer)),
        _ => throw Unexpected(),
    };

    private CallWork OnInspected()
    {
        if (SolePrimaryRules.PlanOf(Picture, Settings) is { } alone)
            return new CallWork.Succeed(alone);
        _plan = PlanOf(new PromotionRules(Picture, Settings));
        if (Picture.Role == SiteRole.Primary)
            return new CallWork.Succeed(_plan);
        _leaseFence = new LeaseFence(Settings, Picture, Node.Facts.ThirdSiteTerms);
        return _leaseFence.Terms is { } terms
            ? Enter(CallPhase.ReadingLease, new CallWork.AskThirdSite(terms))
            : Conclude(_leaseFence.Judge(null));
    }

    private CallWork.Succeed Conclude((TimeSpan? Wait, string? Obstacle) lease) => new(_plan! with
    {
        LeaseWait = lease.Wait,
        Warnings = lease.Obstacle is null ? _plan.Warnings : [.. _plan.Warnings, lease.Obstacle],
    });
}
