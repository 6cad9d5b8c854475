/** The names that mention the whole room. A member with the username "channel" comes first (internal/core/mentions.go). */
export const everyoneNames = ["room", "channel", "everyone", "all", "here"];
