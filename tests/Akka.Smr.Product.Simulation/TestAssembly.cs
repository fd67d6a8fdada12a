namespace Akka.Smr.Product.Simulation;

/// <summary>Names this assembly for the linked <c>HazardAttribute</c>.</summary>
internal static class TestAssembly
{
    public const string Name = "Akka.Smr.Product.Simulation";
}
