using System.ComponentModel.DataAnnotations;

namespace Hotel;

/// <summary>Accepts one short line. PostgreSQL cannot store the character 0, so an event with one would stop the projection.</summary>
[AttributeUsage(AttributeTargets.Parameter | AttributeTargets.Property)]
public sealed class PlainTextAttribute() : ValidationAttribute("{0} must have at most 200 characters, and no control characters.")
{
    public override bool IsValid(object? value) => value is not string text || (text.Length <= 200 && !text.Any(char.IsControl));
}
