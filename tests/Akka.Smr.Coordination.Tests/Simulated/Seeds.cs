using Xunit;

namespace Akka.Smr.Coordination.Tests.Simulated;

/// <summary>Selects the seeds to run.</summary>
internal static class Seeds
{
    public static TheoryData<ulong> Of(int count) => [.. Soak.Range(count, count)];
}
