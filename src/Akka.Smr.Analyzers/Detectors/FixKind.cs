namespace Akka.Smr.Analyzers.Detectors;

/// <summary>What a code fix does with its text.</summary>
public enum FixKind
{
    /// <summary>The marked expression gives way to it. A call does so with its arguments.</summary>
    Replace,

    /// <summary>The marked call gets it as an argument.</summary>
    Argument,

    /// <summary>The marked call calls the method of this name instead.</summary>
    Rename,

    /// <summary>The marked expression becomes the last argument of this call.</summary>
    Wrap,
}
