namespace Akka.Smr.TestSupport.Processes;

/// <summary>The exit code and the output of a process. Each line ends with a line feed.</summary>
public sealed record ProcessResult(string CommandLine, int ExitCode, string StandardOutput, string StandardError)
{
    /// <summary>The standard output, followed by the standard error.</summary>
    public string Output => StandardOutput + StandardError;

    /// <summary>Throws with the output unless the exit code is 0.</summary>
    public ProcessResult EnsureSuccess() =>
        ExitCode == 0 ? this : throw new InvalidOperationException($"{CommandLine} exited with {ExitCode}:\n{Output}");
}
