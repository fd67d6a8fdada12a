using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines;

/// <summary>
/// Applying an entry gave another result than the log records for it. The replica stops applying entries until the code is rolled back, or
/// an operator replaces its state or accepts the new results.
/// </summary>
[ExtensionApi]
internal sealed class ResultMismatchException(string message, Exception? cause = null) : Exception(message, cause)
{
    /// <summary>The entry whose result differs; null if it is the entry that was being applied.</summary>
    public LogIndex? Index { get; init; }

    /// <summary>See <see cref="LoggedRuntimes.Describe"/>. It ends the message, so that every report of a mismatch has it.</summary>
    public string? OtherRuntime { get; set; }

    public override string Message => OtherRuntime is null ? base.Message : $"{base.Message} {OtherRuntime}";
}
