namespace Akka.Smr.Product.Simulation.Oracle;

/// <summary>Names a list of unique values. Every workload keeps its data in such lists, so that one oracle can judge them all.</summary>
/// <param name="Part">The group or region that stores the list.</param>
/// <param name="Name">The list's key, aggregate id or persistence id.</param>
/// <param name="CreatedAt">The time before which no client has used it.</param>
internal sealed record ListId(string Part, string Name, TimeSpan CreatedAt = default)
{
    public override string ToString() => $"{Part}/{Name}";
}
