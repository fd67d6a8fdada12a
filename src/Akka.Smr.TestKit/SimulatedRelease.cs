using System.Collections.Immutable;
using Akka.Actor;
using Akka.Configuration;

namespace Akka.Smr.TestKit;

/// <summary>The code and settings that a deployment installs on the nodes of a <see cref="SimulatedCluster"/>.</summary>
/// <param name="StateMachine">Creates the state machine.</param>
public sealed record SimulatedRelease(Props StateMachine)
{
    /// <summary>The settings that differ from <see cref="SimulatedClusterSettings.Config"/>; null for none.</summary>
    public Config? Config { get; init; }

    /// <summary>Creates the actor that executes side effects; null for <see cref="SimulatedClusterSettings.Effects"/>.</summary>
    public Props? Effects { get; init; }

    /// <summary>The stored type that each type of this release stands for.</summary>
    internal ImmutableDictionary<Type, Type> ReplacedTypes { get; private init; } = ImmutableDictionary<Type, Type>.Empty;

    /// <summary>The regions that the release runs; empty for a release of a replicated actor.</summary>
    internal ImmutableArray<TestedRegion> Regions { get; private init; } = [];

    /// <summary>Creates a release for <see cref="SimulatedCluster.RunRegions"/>.</summary>
    /// <param name="regions">All regions of the cluster, changed or not, each with the aggregate and the effects of this release.</param>
    /// <exception cref="ArgumentException">There is no region, or two have the same name.</exception>
    public static SimulatedRelease OfRegions(params IReadOnlyList<TestedRegion> regions)
    {
        RegionList.Check(regions);
        return new SimulatedRelease(regions[0].Aggregate) { Regions = [.. regions] };
    }

    /// <summary>
    /// Returns this release with a changed type of its state, events or replies. One process cannot have two definitions of a type, so the
    /// test gives the changed one another name. The nodes of this release write it under the original name, and read that name as it.
    /// </summary>
    /// <typeparam name="TOriginal">The type in the first release that has it.</typeparam>
    /// <typeparam name="TChanged">Its definition in this release.</typeparam>
    /// <exception cref="ArgumentException">One of the types is already part of a replacement.</exception>
    public SimulatedRelease WithChangedType<TOriginal, TChanged>() =>
        ReplacedTypes.ContainsKey(typeof(TChanged)) || ReplacedTypes.ContainsValue(typeof(TOriginal))
            ? throw new ArgumentException(
                $"{typeof(TChanged)} cannot replace {typeof(TOriginal)}: this release already has a replacement with one of these types. "
                + "Declare each changed type once.")
            : this with { ReplacedTypes = ReplacedTypes.Add(typeof(TChanged), typeof(TOriginal)) };
}
