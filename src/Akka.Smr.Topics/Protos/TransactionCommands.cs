using Akka.Smr.StateMachines;

namespace Akka.Smr.Topics.Protos;

// An open transaction holds up retention, so it can end while the disks are full.
internal sealed partial class EndTransaction : IReserveUser;

internal sealed partial class AbortTransaction : IReserveUser;
