namespace KeyValue.Options;

/// <summary>
/// Thrown when the command line, or a file or address in it, is invalid. The message explains the correct usage. The process exits with
/// code 2.
/// </summary>
internal sealed class OptionException(string message) : Exception(message);
