namespace Akka.Persistence.Log.Tests.Disks;

/// <summary>A fault that a simulated disk injects at one step.</summary>
public enum Fault
{
    /// <summary>The power fails. Neither this step nor any later one is executed.</summary>
    PowerCut,

    /// <summary>The call fails without effect. After a failed flush, the operating system treats the unwritten data as flushed.</summary>
    Error,

    /// <summary>A write fails because the disk is full. Other calls succeed.</summary>
    Full,

    /// <summary>A write stores half of its bytes and then fails. Other calls succeed.</summary>
    ShortWrite,
}
