namespace Akka.Smr.Benchmarks.Load;

/// <summary>A request or its reply. The number is unique for one client, so that the replies may arrive in any order.</summary>
internal interface INumbered
{
    long Number { get; }
}
