using System.Reflection;
using Xunit.Sdk;

namespace Akka.Smr.TestSupport;

/// <summary>A case of a theory that runs only with <c>SMR_SOAK=1</c>. The theory also needs a case that always runs.</summary>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
public sealed class SoakDataAttribute(params object[] values) : DataAttribute
{
    public override IEnumerable<object[]> GetData(MethodInfo testMethod) => Soak.IsOn ? [values] : [];
}
