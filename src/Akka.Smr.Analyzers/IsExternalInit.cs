namespace System.Runtime.CompilerServices;

/// <summary>Required by the compiler for <c>init</c> accessors. The target framework predates this type.</summary>
internal static class IsExternalInit;
