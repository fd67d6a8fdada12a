using Akka.Actor;
using Akka.Smr.Calls;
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
        new("handler", Handlers, static (effects, _) => effects.Run(new EffectsBenchmark.Ping())),
        new("ordered", Handlers, static (effects, _) => effects.RunInOrder(new EffectsBenchmark.Ping())),
        new(
            "step", Effects: null, static (effects, id) => effects.Execute(EffectsBenchmark.StepRegion, id, new EffectsBenchmark.Step(id)),
            typeof(CommandAnswered)),
    ];
}
