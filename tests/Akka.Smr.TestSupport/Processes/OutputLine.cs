namespace Akka.Smr.TestSupport.Processes;

/// <summary>A line of a process's standard output or standard error, without its line break.</summary>
public readonly record struct OutputLine(string Text, bool IsError);
