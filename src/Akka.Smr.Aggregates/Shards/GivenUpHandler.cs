using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>A shard's handler of <see cref="EffectGivenUp"/>. If the aggregate has none, it declines, and the effect is retried.</summary>
internal sealed class GivenUpHandler(Func<EffectGivenUp, object?> run, bool isDeclared) : Handler(typeof(EffectGivenUp), isQuery: false)
{
    public override object? Run(object message) => run((EffectGivenUp)message);

    public override string? ValidationError(object message) => isDeclared ? null : $"{typeof(EffectGivenUp)} is not handled here.";
}
