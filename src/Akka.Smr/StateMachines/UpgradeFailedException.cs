namespace Akka.Smr.StateMachines;

/// <summary>The conversion of the state has thrown at the log entry that switches the version.</summary>
internal sealed class UpgradeFailedException(int from, int to, Exception cause) : Exception(
    Describe(from, to, cause, "The switch is in the log, so a rollback does not help. Deploy a corrected build: nothing is lost."), cause)
{
    // The text is part of every status reply.
    private const int MaxMessageCharacters = 500;
    private const int MaxTraceCharacters = 4000;

    /// <summary>Describes a failed conversion. The stack trace follows on its own lines.</summary>
    public static string Describe(int from, int to, Exception cause, string remedy) =>
        $"The upgrade from version {from} to version {to} has failed: "
        + $"{Truncate(CommandRunner.MessageOf(cause), MaxMessageCharacters).TrimEnd('.')}. {remedy}\n"
        + Truncate(cause.ToString(), MaxTraceCharacters);

    private static string Truncate(string text, int limit) => text.Length <= limit ? text : text[..limit];
}
