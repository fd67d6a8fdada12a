namespace Akka.Smr.Cli;

/// <summary>Ends a command with an exit code and a message that names the cause and the remedy.</summary>
internal sealed class CommandException(ExitCode code, string message) : Exception(message)
{
    public ExitCode Code => code;
}
