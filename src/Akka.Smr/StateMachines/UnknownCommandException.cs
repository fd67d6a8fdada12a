namespace Akka.Smr.StateMachines;

/// <summary>
/// The log contains a command that every member once confirmed it could run, but this replica's state machine version cannot. Restarting
/// the replica does not help; a version that handles the command must be installed.
/// </summary>
internal sealed class UnknownCommandException(string message, Exception? cause = null) : Exception(message, cause);
