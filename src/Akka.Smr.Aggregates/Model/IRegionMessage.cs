using Akka.Smr.Aggregates.Protocol.Serialization;

namespace Akka.Smr.Aggregates.Model;

/// <summary>Marks the types that <see cref="PlanSerializer"/> serializes. Each has its own manifest there.</summary>
internal interface IRegionMessage;
