using Akka.Smr.StateMachines;

namespace Akka.Smr.Topics.Protos;

// These commands pass while the disks are full, so that consumers can finish and an operator can free space.
internal sealed partial class DeleteTopic : IReserveUser;

internal sealed partial class DeleteRecords : IReserveUser;

internal sealed partial class DeleteGroup : IReserveUser;

internal sealed partial class DeleteOffsets : IReserveUser;

internal sealed partial class AlterTopic : IReserveUser;

internal sealed partial class JoinGroup : IReserveUser;

internal sealed partial class SyncGroup : IReserveUser;

internal sealed partial class Heartbeat : IReserveUser;

internal sealed partial class LeaveGroup : IReserveUser;

internal sealed partial class BeginReading : IReserveUser;

internal sealed partial class CommitOffsets : IReserveUser;
