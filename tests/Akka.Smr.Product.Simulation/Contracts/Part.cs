namespace Akka.Smr.Product.Simulation.Contracts;

/// <summary>A region, or a group outside regions. Journals and the coordination store are groups.</summary>
internal sealed record Part(string Name, bool IsRegion = false);
