using Akka.Smr.Protocol.Sites;
using Akka.Smr.Sites.Core.Calls;

namespace Akka.Smr.Sites.Core;

/// <summary>
/// One node's part in deciding which site is the primary. It does no I/O and reads no clock, so the same inputs and facts give the same
/// effects. <c>docs/internals/sites.md</c> has its states and invariants.
/// </summary>
internal sealed class SiteNode
{
    private readonly NodeContext _node;
    private readonly RoleKeeper _role;
    private readonly PreparationKeeper _preparation;
    private readonly SortedDictionary<long, SiteCall> _calls = [];

    /// <summary>Creates a node that has not read its store yet.</summary>
    /// <param name="setup">The node's description.</param>
    /// <param name="view">The view that the node's replicas have.</param>
    /// <param name="now">The monotonic clock.</param>
    public SiteNode(NodeSetup setup, SiteView view, TimeSpan now)
    {
        _node = new NodeContext(setup, view);
        Peers = new SitePeers(setup.Settings, setup.Address);
        _preparation = new PreparationKeeper(_node);
        _role = new RoleKeeper(_node, Peers, _preparation, now);
    }

    public SiteView View => _node.View;

    public SitePeers Peers { get; }

    public IReadOnlyList<SiteEffect> Step(SiteInput input, NodeFacts facts)
    {
        _node.BeginStep(facts);
        switch (input)
        {
            case SiteInput.Called called:
                _calls[called.Call] = CallFor(called.Command);
                Continue(called.Call, result: null);
                break;
            case SiteInput.WorkDone done:
                Continue(done.Call, done.Result);
                break;
            case SiteInput.Abandoned abandoned:
                _calls.Remove(abandoned.Call);
                break;
            case SiteInput.RegionsReleased released:
                _preparation.OnReleased(released.HasSucceeded);
                break;
            default:
                _role.Handle(input);
                break;
        }

        return _node.EndStep();
    }

    private SiteCall CallFor(SiteCommand command) => command switch
    {
        SiteCommand.InspectPromotion => new PlanCall(_node),
        SiteCommand.Promote promote => new PromotionCall(_node, promote.Options),
        SiteCommand.SwitchOver => new SwitchOverCall(_node),
        SiteCommand.Rejoin rejoin => new RejoinCall(_node, rejoin.IsConfirmed),
    };

    private void Continue(long id, object? result)
    {
        var call = _calls.GetValueOrDefault(id);
        CallWork work;
        try
        {
            work = call?.Continue(result) ?? throw SiteErrors.Unavailable("This node has lost the call in a failure. Call again.");
        }
        catch (Exception failure)
        {
            // A call changes nothing but itself, so its failure must not take the node's role with it.
            work = new CallWork.Fail(failure);
        }

        if (work is CallWork.Succeed or CallWork.Fail)
            _calls.Remove(id);
        _node.Emit(new SiteEffect.Proceed(id, call?.TakeProgress() ?? [], work));
    }
}
