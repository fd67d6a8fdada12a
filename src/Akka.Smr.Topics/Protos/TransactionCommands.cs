using Akka.Smr.StateMachines;

namespace Akka.Smr.Topics.Protos;

/// <summary>A command that the leader rejects until every member can apply transactions.</summary>
internal interface ITransactionCommand : IVersionedCommand
{
    Feature? IVersionedCommand.RequiredFeature => Feature.TopicTransactions;
}

internal sealed partial class InitTransactions : ITransactionCommand;

internal sealed partial class AddToTransaction : ITransactionCommand;

internal sealed partial class ProduceTransactional : ITransactionCommand;

internal sealed partial class StageOffsets : ITransactionCommand;

// An open transaction holds up retention, so it can end while the disks are full.
internal sealed partial class EndTransaction : ITransactionCommand, IReserveUser;

internal sealed partial class AbortTransaction : ITransactionCommand, IReserveUser;
