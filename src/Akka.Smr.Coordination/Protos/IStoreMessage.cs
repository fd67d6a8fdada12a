using Akka.Smr.StateMachines;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Protos;

/// <summary>Marks the messages that the store's serializer handles: commands, queries, replies and snapshot parts.</summary>
internal interface IStoreMessage : IMessage;

internal partial class RangeRequest : IStoreMessage;

internal partial class RangeResponse : IStoreMessage;

internal partial class PutRequest : IStoreMessage;

internal partial class PutResponse : IStoreMessage;

internal partial class DeleteRangeRequest : IStoreMessage, IReserveUser;

internal partial class DeleteRangeResponse : IStoreMessage;

internal partial class TxnRequest : IStoreMessage, IReserveUser
{
    bool IReserveUser.MayUseReserve => Success.Concat(Failure)
        .All(static step => step.RequestPut is null && step.RequestTxn is null or IReserveUser { MayUseReserve: true });
}

internal partial class TxnResponse : IStoreMessage;

internal partial class CompactionRequest : IStoreMessage, IReserveUser;

internal partial class CompactionResponse : IStoreMessage;

internal partial class OpenSession : IStoreMessage;

internal partial class KeepAlive : IStoreMessage, IReserveUser;

internal partial class CloseSession : IStoreMessage, IReserveUser;

internal partial class GetSessions : IStoreMessage;

internal partial class Sessions : IStoreMessage;

internal partial class EndSessions : IStoreMessage;

internal partial class PutNext : IStoreMessage;

internal partial class CreatedKey : IStoreMessage;

internal partial class ReadTxn : IStoreMessage;

internal partial class ReadChanges : IStoreMessage;

internal partial class Changes : IStoreMessage;

internal partial class TakeCache : IStoreMessage;

internal partial class RecallCache : IStoreMessage, IReserveUser;

internal partial class ReturnCache : IStoreMessage, IReserveUser;

internal partial class GetCacheHolders : IStoreMessage;

internal partial class CacheHolders : IStoreMessage;

internal partial class LimitHistory : IStoreMessage, IReserveUser;

internal partial class GetStoreStatus : IStoreMessage;

internal partial class StoreStatus : IStoreMessage;

internal partial class StorePart : IStoreMessage;

internal partial class StagePart : IStoreMessage;

internal partial class RunStaged : IStoreMessage;

internal partial class DropStaged : IStoreMessage, IReserveUser;

internal partial class ImportStep : IStoreMessage, IReserveUser
{
    bool IReserveUser.MayUseReserve => Kind == Types.Kind.Abort;
}

internal partial class Staged : IStoreMessage;

internal partial class ReadValue : IStoreMessage;

internal partial class ValuePart : IStoreMessage;

internal partial class CompareImport : IStoreMessage;

internal partial class ImportStatus : IStoreMessage;
