namespace Akka.Smr.Simulation.Explorer;

/// <summary>A part of the state space that is searched exhaustively: an initial state and the actions allowed from it.</summary>
/// <param name="Name">The name, which is also the key of the slice's minimum state count.</param>
/// <param name="Rules">The fixed parameters.</param>
/// <param name="Budget">How often each optional action may occur.</param>
/// <param name="Prepare">Drives the bootstrapped group to the initial state.</param>
internal sealed record Slice(string Name, WorldRules Rules, Budget Budget, Func<Preparation, Preparation> Prepare)
{
    public SmallWorld Start()
    {
        var world = Prepare(new Preparation(SmallWorld.Bootstrap(Rules))).World;
        world.Budget = Budget;
        world.Close();
        return world;
    }

    public override string ToString() => Name;
}
