using Akka.Actor;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Benchmarks;

/// <summary>The variants of <see cref="EffectsBenchmark"/> that need version 2.0.0.</summary>
internal static class EffectHandlerVariants
{
    private static readonly Props Handlers = new EffectHandlers()
        .Add<EffectsBenchmark.Ping>(static (_, _, _) => Task.FromResult<object?>(new EffectsBenchmark.Pong()))
        .ToProps();

    public static EffectsBenchmark.Variant[] All =>
    [
        new("handler", Handlers, static effects => effects.Run(new EffectsBenchmark.Ping())),
        new("ordered", Handlers, static effects => effects.RunInOrder(new EffectsBenchmark.Ping())),
    ];
}
