using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines;

/// <summary>A command that declares whether a leader admits it while only the disk's reserve is left.</summary>
[ExtensionApi]
internal interface IReserveUser
{
    /// <summary>True for a command that frees space or keeps existing work alive.</summary>
    bool MayUseReserve => true;
}
