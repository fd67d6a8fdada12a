using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Sites.Core;

/// <summary>The state that the parts of a <see cref="SiteNode"/> share, with the facts and effects of the current step.</summary>
internal sealed class NodeContext(NodeSetup setup, SiteView view)
{
    private List<SiteEffect> _effects = [];
    private NodeFacts? _facts;

    public NodeSetup Setup => setup;

    public SiteSettings Settings => setup.Settings;

    public NodeFacts Facts => _facts ?? throw new InvalidOperationException("The facts are known only during a step.");

    /// <summary>The state that is stored or is being stored; null until the store has been read.</summary>
    public SiteState? State { get; set; }

    /// <summary>The view that was last published.</summary>
    public SiteView View { get; private set; } = view;

    /// <summary>The last term that a call on this node has chosen. Two calls with the same reports would otherwise share one.</summary>
    public long LastTerm { get; set; }

    public void BeginStep(NodeFacts facts) => (_facts, _effects) = (facts, []);

    public IReadOnlyList<SiteEffect> EndStep()
    {
        var effects = _effects;
        (_facts, _effects) = (null, []);
        return effects;
    }

    public void Emit(SiteEffect effect) => _effects.Add(effect);

    public void Publish(SiteView next) => Emit(new SiteEffect.Publish(View = next));
}
