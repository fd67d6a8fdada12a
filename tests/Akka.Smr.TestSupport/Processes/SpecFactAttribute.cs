using Xunit;

namespace Akka.Smr.TestSupport.Processes;

/// <summary>A test that is skipped without the specification's checker, unless <c>SMR_SPEC</c> requires the checker.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class SpecFactAttribute : FactAttribute
{
    /// <summary>Decides whether the test is skipped.</summary>
    public SpecFactAttribute() => Skip = SpecChecker.Current.SkipReason;
}
