using Akka.Smr.Aggregates.Protocol.Serialization;

namespace Akka.Smr.Aggregates.Model;

/// <summary>What <see cref="PlanSerializer"/> is bound to. Each has a name of its own there.</summary>
internal interface IRegionMessage;
